# `npx lerna version` gives all packages their next version, writes the changelog, commits and tags. Pushing the tag publishes.
name: release
on:
  push:
    tags: ['v*']

permissions:
  contents: read
  id-token: write

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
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
      # It leaves the packages built, so exactly what has passed is published.
      - run: bash .ci/run
      - run: npm run docs
      - uses: actions/upload-artifact@v4
        with:
          name: api-reference
          path: docs/api
      - run: node tools/release/name-repository.mjs "${{ github.server_url }}/${{ github.repository }}"
      - run: git -c user.name=release -c user.email=release@localhost commit --all --message "where this was built"
      - run: npm config set "$(npm config get registry | sed 's|^https:||'):_authToken=${NODE_AUTH_TOKEN}"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
      - run: npx lerna publish from-package --yes
        env:
          NPM_CONFIG_PROVENANCE: 'true'
