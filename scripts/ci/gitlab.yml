# GitLab CI: include it in, or copy it to, the .gitlab-ci.yml of the repository that has your
# scenarios. Failures stand in the log and in the merge request's list of tests. The artifact
# junit/raftsim-page/index.html has all results and a picture of each failure.
raftsim:
  image: debian:12
  timeout: 30m
  variables:
    RAFTSIM_URL: https://example.org/raftsim.git # where your copy of raftsim is
    RAFTSIM_REF: main                            # better: a tag, so that a red run is your change
    JUNIT: junit/raftsim.xml
    RAFTSIM_CACHE: .raftsim-cache                # the program is built again only when it has changed
  cache:
    key: raftsim
    paths: [.raftsim-cache/]
    when: always
  before_script:
    - apt-get update && apt-get install -y --no-install-recommends git ca-certificates
    - git clone --depth 1 --branch "$RAFTSIM_REF" "$RAFTSIM_URL" raftsim
    - raftsim/scripts/setup
  script:
    - raftsim/scripts/ci/raftsim-check --strict scenarios/
  artifacts:
    when: always
    paths: [junit/]
    reports:
      junit: junit/raftsim.xml
