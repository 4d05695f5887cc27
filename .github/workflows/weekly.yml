name: weekly

on:
  schedule: [{ cron: '0 4 * * 1' }]
  workflow_dispatch:

permissions: { contents: read }

jobs:
  keycloak:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 20 }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 21 }
      - run: node scripts/ensure-installed.mjs
      - run: scripts/ci/keycloak.sh

  everything:
    uses: ./.github/workflows/ci.yml
    permissions: { contents: read }
    with: { all: true }

  # Users of the npm package bring their own Node.js, and the transport uses undocumented parts of it.
  newest-node:
    strategy:
      fail-fast: false
      matrix: { node: [26, latest] }
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: '${{ matrix.node }}', check-latest: true }
      - run: node scripts/ensure-installed.mjs
      # npm scripts prefer this link to the Node.js on the PATH.
      - run: ln -sf "$(command -v node)" node_modules/.bin/node && node_modules/.bin/node --version
      - run: npm test
      - run: npm run test:nodes

  # `.ci/run --all` has the rehearsal behind nginx.
  proxies:
    strategy:
      fail-fast: false
      matrix: { proxy: [nginx-prefix, haproxy, caddy, traefik] }
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 20 }
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends nginx haproxy caddy
      - run: node scripts/ensure-installed.mjs
      - run: scripts/ci/rehearsal.sh ${{ matrix.proxy }}

  container:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends podman podman-compose
      - run: scripts/ci/container.sh
