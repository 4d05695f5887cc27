#!/usr/bin/env bash
# Runs the recipes of docs/examples/hosts in the real programs.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"
. scripts/ci/toolchains.sh

need_programs python3
install_browser
# uWSGI has no wheel.
install_packages gcc python3-dev
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
python_with test/e2e/hosts/requirements.txt
# Alpine needs no compiler.
python3 -m pip wheel --quiet --no-deps --wheel-dir "$work" ./clients/python
python3 -m pip download --quiet --only-binary :all: --platform musllinux_1_2_aarch64 --dest "$work/alpine" "$work"/*.whl
CLIENT_SERVICES="$work" test_folder hosts
