# `npx lerna version` gives all packages their next version, commits and tags. Pushing the tag publishes.
# The tests run as root, with code from outside the lock file. So their job can neither change the tarballs nor publish.
name: release
on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  pack:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    outputs:
      # Another job could upload an artifact with the same name, but not with the same id.
      tarballs: ${{ steps.tarballs.outputs.artifact-id }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm run build
      - run: node tools/release/pack.mjs "$RUNNER_TEMP/tarballs" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - id: tarballs
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: tarballs
          path: ${{ runner.temp }}/tarballs

  test:
    needs: pack
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: stable
          cache: false
      # For the steps `workflows` and `packaging`.
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          artifact-ids: ${{ needs.pack.outputs.tarballs }}
          path: ${{ runner.temp }}/tarballs
      # Network namespaces and loop devices need root. sudo drops each variable that its command does not name.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI=true "AERON_TEST_TARBALLS=$RUNNER_TEMP/tarballs" npm run release-check
      - uses: ./.github/actions/keep-traces
        if: always()
        with:
          name: release-check
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: api-reference
          path: docs/api

  publish:
    needs: [pack, test]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: read
      id-token: write # for trusted publishing and provenance
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          sparse-checkout: tools/release
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          artifact-ids: ${{ needs.pack.outputs.tarballs }}
          path: ${{ runner.temp }}/tarballs
      - run: node tools/release/publish.mjs "$RUNNER_TEMP/tarballs"
        env:
          NPM_CONFIG_PROVENANCE: 'true'
