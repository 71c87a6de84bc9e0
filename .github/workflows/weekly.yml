# The long runs. Their steps are listed in tools/ci/steps.mjs.
name: weekly
on:
  schedule:
    - cron: '17 8 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  weekly:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    runs-on: ubuntu-latest
    timeout-minutes: 360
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
      - run: sudo apt-get update
      # For the benchmarks.
      - run: go install github.com/nats-io/nats-server/v2@v2.15.4
      - run: sudo apt-get install --yes etcd-server
      # For the step `platforms`.
      - run: sudo apt-get install --yes wine wine64 qemu-user libc6-arm64-cross libstdc++6-arm64-cross
      # For the steps `kubernetes` and `packaging`.
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      # Network namespaces and loop devices need root. sudo drops each variable that its command does not name.
      # The runner is disposable, so the steps `docker` and `docker-clusters` may use and restart its daemons.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI=true AERON_TEST_USE_HOST_DAEMONS=true npm run weekly -- --shard=${{ matrix.shard }}/3
      - uses: ./.github/actions/keep-traces
        if: failure() || cancelled()
        with:
          name: traces-${{ matrix.shard }}
