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
      matrix:
        include:
          - os: ubuntu-24.04
            arguments: ${{ inputs.all && '--all' || '' }}
          # This runner has no Chromium, so it only runs the steps whose results can depend on the CPU.
          - os: ubuntu-24.04-arm
            arguments: test nodes
    runs-on: ${{ matrix.os }}
    timeout-minutes: 300
    steps:
      # The programs of earlier releases come from the history.
      - uses: actions/checkout@v5
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 20 }
      # The runner's default Go is older than our test programs require.
      - uses: actions/setup-go@v6
        with: { go-version: '1.26', cache: false }
      - uses: mamba-org/setup-micromamba@v3
      # Git distrusts another user's repository, and inside a user namespace even root cannot enter their home.
      - run: sudo chown -R root:root . && chmod o+x "$HOME"
      # Virtual networks need root. sudo resets PATH, which contains the Node.js of an earlier step.
      - run: sudo env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" .ci/run ${{ matrix.arguments }}
