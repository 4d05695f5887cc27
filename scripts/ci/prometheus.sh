#!/usr/bin/env bash
# Guards releases on three nodes with a real Prometheus.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

install_packages prometheus
test_folder prometheus "$@"
