#!/usr/bin/env bash
# Installs the SDKs of LaunchDarkly, Unleash and GrowthBook for Python, Go and Java, and compares our clients with
# them. Needs python3, go, a JDK and mvn.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
python3 -m venv "$work/venv"
"$work/venv/bin/pip" install --quiet --disable-pip-version-check --requirement bench/languages/requirements.txt
go -C bench/languages build -buildvcs=false -o "$work/compare" .
# In a subshell, because the options of CI turn the optimizing compilers off.
(. scripts/ci/toolchains.sh && build_with_java_client bench/languages/java)
node_modules/.bin/node bench/languages/main.ts "$work"
