# A job for GitLab CI. Copy it into the .gitlab-ci.yml of the repository that has your settings or
# scenarios. Without RAFTSIM_PRESET, it tests the folder scenarios/.
# Failures appear in the log and in the merge request's test report. The artifact
# junit/raftsim-page/index.html has all results and a picture of each failure.
raftsim:
  image: debian:12
  timeout: 30m
  variables:
    RAFTSIM_URL: https://example.org/raftsim.git # your copy of raftsim
    RAFTSIM_REF: main                            # pin a tag, so that only your changes can fail the job
    # RAFTSIM_PRESET: kubeadm
    # RAFTSIM_SETTINGS: deploy/etcd.yaml
    # RAFTSIM_BRANCHES: develop release/*        # your long-lived branches besides the default one
    JUNIT: junit/raftsim.xml
    RAFTSIM_CACHE: .raftsim-cache                # raftsim is rebuilt only if its source has changed
  cache:
    key: raftsim
    paths: [.raftsim-cache/]
    when: always
  before_script:
    - apt-get update && apt-get install -y --no-install-recommends git ca-certificates
    - RAFTSIM_SOURCE=$(mktemp -d) # outside your project, so that no folder is in the way
    - git clone --depth 1 --branch "$RAFTSIM_REF" "$RAFTSIM_URL" "$RAFTSIM_SOURCE"
    - $RAFTSIM_SOURCE/scripts/setup
  script:
    - if [ -n "$RAFTSIM_PRESET" ]; then $RAFTSIM_SOURCE/scripts/ci/raftsim-check; else $RAFTSIM_SOURCE/scripts/ci/raftsim-check --strict scenarios/; fi
  artifacts:
    when: always
    paths: [junit/]
    reports:
      junit: junit/raftsim.xml
