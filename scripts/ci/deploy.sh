#!/usr/bin/env bash
# Tests the Helm chart, the Kubernetes manifests, the Prometheus alerts and the Grafana dashboard with the tools that
# read them. Prints which tests it skips because a tool is missing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/ci/toolchains.sh

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
status=0
skipped() { echo "Skipped the tests of $1: $2" >&2; }
# debian COMMAND PACKAGE: installs the package if the command is missing. Fails if that is not possible.
debian() {
  have "$1" && return
  [ "$(id -u)" -eq 0 ] && have apt-get &&
    (apt-get update -qq && apt-get install -y -qq --no-install-recommends "$2") >"$work/install.log" 2>&1
}

if ! debian promtool prometheus; then
  skipped 'the alerts' 'promtool is missing, and cannot be installed'
else
  promtool test rules test/e2e/deploy/prometheus-rules.test.yaml || status=1
fi

if ! have python3; then
  skipped 'the chart and the dashboard' 'python3 is missing'
elif ! python_with test/e2e/deploy/requirements.txt; then
  skipped 'the chart and the dashboard' "$(lastly)"
else
  "$work/venv/bin/python" -m unittest discover --start-directory test/e2e/deploy --pattern '*_test.py' || status=1
fi

exit "$status"
