# The long runs. Their steps are listed in tools/ci/main.mjs.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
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
          node-version: 20
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache-dependency-path: tests/interop/go/go.sum
      - run: sudo -E env "PATH=$PATH" apt-get update
      # For the steps `chaos`, `interop` and `bench`.
      - run: sudo -E env "PATH=$PATH" apt-get install --yes e2fsprogs iproute2 nftables nginx-light maven strace
      - run: go install github.com/nats-io/nats-server/v2@v2.15.3
      # For the step `platforms`.
      - run: sudo -E env "PATH=$PATH" apt-get install --yes wine wine64 qemu-user libc6-arm64-cross libstdc++6-arm64-cross
      # Network namespaces and loop devices need root.
      - run: sudo -E env "PATH=$PATH" npm run nightly -- --shard=${{ matrix.shard }}/3
