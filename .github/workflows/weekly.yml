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
      - run: sudo -E env "PATH=$PATH" apt-get update
      # For the benchmarks.
      - run: go install github.com/nats-io/nats-server/v2@v2.15.3
      - run: sudo -E env "PATH=$PATH" apt-get install --yes etcd-server
      # For the step `platforms`.
      - run: sudo -E env "PATH=$PATH" apt-get install --yes wine wine64 qemu-user libc6-arm64-cross libstdc++6-arm64-cross
      # For the steps `kubernetes` and `packaging`.
      - uses: mamba-org/setup-micromamba@v2
      # Network namespaces and loop devices need root.
      - run: sudo -E env "PATH=$PATH" npm run weekly -- --shard=${{ matrix.shard }}/3
      - uses: ./.github/actions/keep-traces
        if: failure() || cancelled()
        with:
          name: traces-${{ matrix.shard }}
