# Runs every check whole, each night. For a release tag, release.yml calls it.
name: release-check
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  release-check:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: debian:12 # ci.yml says why
      options: --init --privileged
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git ca-certificates curl etcd-server chromium maven
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # release-check builds the last release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      # The adapters and their linters need Go and Rust. The versions are pinned, because newer linters add warnings.
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache: false
      - uses: dtolnay/rust-toolchain@1.95.0
        with:
          components: clippy
      - run: go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.7
      # Nomad and Vault need micromamba, so the stage live-actions reports them as skipped here.
      - run: make servers
      - run: make setup release-check
