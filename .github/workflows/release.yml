# Tests a release tag, and then publishes the Debian package, the source archive and the playground.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  release-check:
    uses: ./.github/workflows/release-check.yml
  package:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    # A package that is built on the oldest supported Debian also runs on newer ones.
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git ca-certificates
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # This group has the libraries for live nodes, and the Python that tests the package's program.
      - run: scripts/setup release
      - run: make dist
      - run: scripts/package/notes build/raftsim "$GITHUB_REF_NAME" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" <CHANGELOG.md >build/notes.md
      - run: make deb
      - uses: actions/upload-artifact@v7
        with:
          name: release-package
          path: |
            build/notes.md
            build/raftsim_*.deb
            build/raftsim-*.tar.gz
  playground:
    needs: [ci, release-check, package]
    uses: ./.github/workflows/playground.yml
    permissions:
      contents: read
      pages: write
      id-token: write
  # This is the only job that can write to the repository, so it runs none of the repository's code.
  publish:
    needs: [ci, release-check, package, playground]
    # A repository without Pages still gets its release. If the playground failed its tests, its
    # artifact is missing, and the download stops this job.
    if: >-
      !cancelled() && needs.ci.result == 'success' && needs.release-check.result == 'success' &&
      needs.package.result == 'success'
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release-package
      - uses: actions/download-artifact@v8
        with:
          name: release-playground
      - run: >-
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag
          --title "raftsim ${GITHUB_REF_NAME#v}" --notes-file notes.md raftsim_*.deb raftsim-*.tar.gz playground.html
        env:
          GH_TOKEN: ${{ github.token }}
