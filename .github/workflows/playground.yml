# Builds and tests the playground, and publishes it on GitHub Pages. release.yml calls it for each release tag.
# In the repository's settings, choose "GitHub Actions" as the source of Pages, and allow the tags v*
# to deploy to the environment github-pages.
name: playground
on:
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: playground
jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:13
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make git ca-certificates chromium
      - uses: actions/checkout@v7
      # wasm-test alone would pass if it could not install its tools.
      - run: make setup playground wasm-test
      - uses: actions/upload-artifact@v7
        with:
          name: release-playground
          path: build/playground.html
      - run: mkdir site && cp build/playground.html site/index.html
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site
  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
