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
    timeout-minutes: 150
    environment: npm
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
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
      # Network namespaces and loop devices need root. The packages stay built, so exactly what has passed is published.
      - run: sudo -E env "PATH=$PATH" npm run release-check
      - uses: ./.github/actions/keep-traces
        if: always()
        with:
          name: release-check
      - run: sudo -E env "PATH=$PATH" chown --recursive "$USER" . "$HOME/.npm"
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
