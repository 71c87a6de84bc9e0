# Random runs with new seeds. Their steps are listed in tools/ci/steps.mjs.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  explore:
    runs-on: ubuntu-latest
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache-dependency-path: tests/interop/go/go.sum
      # Network namespaces and loop devices need root.
      - run: sudo -E env "PATH=$PATH" npm run explore -- --minutes 270
      - uses: ./.github/actions/keep-traces
        if: failure() || cancelled()
        with:
          name: traces
