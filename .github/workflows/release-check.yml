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
    timeout-minutes: 180
    container:
      image: debian:12 # ci.yml says why
      options: --init --privileged
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git ca-certificates etcd-server chromium
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # release-check builds the last release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: make setup release-check
