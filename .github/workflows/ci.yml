name: ci

on:
  push: { branches: [main] }
  pull_request:
  workflow_call:
    inputs:
      # Also runs the steps whose files did not change.
      all: { type: boolean, default: false }

permissions: { contents: read, actions: read }

concurrency:
  group: ci-${{ github.ref }}-${{ inputs.all }}
  cancel-in-progress: true

jobs:
  run:
    strategy:
      fail-fast: false
      matrix: { os: [ubuntu-24.04, ubuntu-24.04-arm] }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      # The history shows what changed since the last run that passed.
      - uses: actions/checkout@v5
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v5
        with: { node-version: 20 }
      - uses: mamba-org/setup-micromamba@v2
      # Without a result, the next step runs all tests.
      - name: Find the last commit of main that passed
        env: { GH_TOKEN: '${{ github.token }}' }
        run: |
          commit="$(gh run list --workflow ci.yml --branch main --event push --status success --limit 1 \
            --json headSha --jq '.[].headSha' || true)"
          echo "LAST_PASSED_COMMIT=$commit" >>"$GITHUB_ENV"
      # Virtual networks need root. sudo resets PATH, which contains the Node.js of an earlier step.
      - run: sudo env "PATH=$PATH" "LAST_PASSED_COMMIT=$LAST_PASSED_COMMIT" .ci/run ${{ inputs.all && '--all' || '' }}
