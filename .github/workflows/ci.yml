name: ci

on:
  push: { branches: [main] }
  pull_request:
  workflow_call:
    inputs:
      # Also runs the slow steps, and accepts no skip.
      all: { type: boolean, default: false }

permissions: { contents: read }

concurrency:
  group: ci-${{ github.ref }}-${{ inputs.all }}
  cancel-in-progress: true

jobs:
  run:
    strategy:
      fail-fast: false
      matrix: { os: [ubuntu-24.04, ubuntu-24.04-arm] }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 120
    steps:
      # The programs of earlier releases come from the history.
      - uses: actions/checkout@v5
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v5
        with: { node-version: 20 }
      - uses: mamba-org/setup-micromamba@v2
      # Virtual networks need root. sudo resets PATH, which contains the Node.js of an earlier step.
      - run: sudo env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" .ci/run ${{ inputs.all && '--all' || '' }}
