#!/usr/bin/env bash
# Tests the Helm chart, the Kubernetes manifests, the Prometheus alerts and the Grafana dashboard with the tools that
# read them.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"
. scripts/ci/toolchains.sh

need_programs python3
install_packages prometheus
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
python_with test/e2e/deploy/requirements.txt

promtool test rules test/e2e/deploy/prometheus-rules.test.yaml
"$work/venv/bin/python" -m unittest discover --start-directory test/e2e/deploy --pattern '*_test.py'
