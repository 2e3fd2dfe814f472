# GitHub Actions: copy to .github/workflows/raftsim.yml of the repository that has your scenarios.
# Failures appear in the log and on the run's summary page; the artifact has the XML, and
# raftsim-page/index.html with all results and a picture of each failure.
name: elections
on:
  push: {branches: [main]}
  pull_request:
permissions: {contents: read}
jobs:
  raftsim:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false, fetch-depth: 0} # includes the base commit, which `preset` needs
      - uses: OWNER/raftsim@main # where your copy of raftsim is; better: a tag, so that a red run is your change
        with: {scenarios: scenarios/, strict: true}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: raftsim-results
          path: junit/
