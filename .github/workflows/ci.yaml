name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the upgrade test builds an earlier release
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod # the oldest Go that the README allows
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: hack/page/package-lock.json
      - run: .ci/run

  # The test helper depends on details of Node's test runner, which change between minor versions.
  oldest-node:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - uses: actions/setup-node@v7
        with:
          node-version: 26.2.0 # the oldest that client/js/package.json accepts
          cache: npm
          cache-dependency-path: hack/page/package-lock.json
      - run: npm ci --prefix hack/page
      - run: go test -timeout 30m ./test/javascript
        env:
          CGO_ENABLED: "0"
          POSNET_TEST_FULL: "1"

  # This is not part of .ci/run, because its result changes with the database of vulnerabilities.
  govulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.x # as in release.yaml, because the standard library is checked, too
          check-latest: true
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...
        env:
          CGO_ENABLED: "0"

  smoke:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: .ci/smoke
        shell: bash
        env:
          CGO_ENABLED: "0"
