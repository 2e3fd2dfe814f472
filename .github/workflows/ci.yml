# Runs .ci/run for every branch and pull request. For a release tag, release.yml calls it.
name: ci
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # Debian 12 has the compiler for which the instruction counts were accepted. Some tests check that
    # no process is left behind, which needs an init process to reap orphans. Live runs create namespaces.
    container:
      image: debian:12
      options: --init --privileged
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git ca-certificates etcd-server
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # lint compares with the last release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Debian 12 has no actionlint, and its Node.js is too old for the page tests.
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache: false
      - run: go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.7
      - run: .ci/run
