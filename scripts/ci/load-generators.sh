#!/usr/bin/env bash
# Runs the scripts of bench/external with the published load generators.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

need_programs go cargo micromamba
install_packages wrk
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
micromamba create --yes --quiet --prefix "$work/tools" --channel conda-forge k6=1.2.3
GOBIN="$work/tools/bin" go install github.com/tsenart/vegeta/v12@v12.13.0
cargo install --quiet --locked --debug --root "$work/tools" oha@1.16.0
PATH="$work/tools/bin:$PATH" test_folder load-generators
