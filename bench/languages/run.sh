#!/usr/bin/env bash
# Installs the SDKs of LaunchDarkly, Unleash and GrowthBook for Python and Go, and compares our clients with them.
# Needs python3 and go.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
python3 -m venv "$work/venv"
"$work/venv/bin/pip" install --quiet --disable-pip-version-check --requirement bench/languages/requirements.txt
go -C bench/languages build -buildvcs=false -o "$work/compare" .
node_modules/.bin/node bench/languages/main.ts "$work"
