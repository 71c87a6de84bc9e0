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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: stable
          cache-dependency-path: tests/interop/go/go.sum
      # Network namespaces and loop devices need root. sudo drops each variable that its command does not name.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI=true npm run explore -- --minutes 270
      - uses: ./.github/actions/keep-traces
        if: failure() || cancelled()
        with:
          name: traces
