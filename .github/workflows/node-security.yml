name: node-security

on:
  schedule: [{ cron: '30 4 * * *' }]
  workflow_dispatch:

permissions: { contents: read }

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version-file: .nvmrc }
      - run: npm ci --ignore-scripts
      - run: npm run node:check
