# Looks for old defects with new seeds. The log of each job ends with a table of its parts, and the commands that replay each failure.
name: Long tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call: # before each release

permissions:
  contents: read

jobs:
  test-long:
    strategy:
      fail-fast: false
      matrix:
        group: [second-tier, searches, conditions, kind, tools]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # some tests build earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: hack/page/package-lock.json
      - uses: goreleaser/goreleaser-action@v7 # test/install needs it, and hack/tool.sh would compile it
        with:
          version: v2.20.7
          install-only: true
      - uses: mamba-org/setup-micromamba@v3 # without it, the part oldest-kubernetes is skipped
        if: matrix.group == 'tools'
        with:
          init-shell: none
      - run: .ci/long PART=${{ matrix.group }}
        env:
          GORELEASER: goreleaser
      - uses: actions/upload-artifact@v7 # no seed replays the input that a fuzzer has found
        if: failure() && matrix.group == 'searches'
        with:
          name: fuzz-inputs
          path: "**/testdata/fuzz"
