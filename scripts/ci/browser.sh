#!/usr/bin/env bash
# Tests the dashboard in Chromium.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

# Ubuntu has no such package, but the runners of GitHub have Chromium.
if ! have chromium || grep -qsx ID=debian /etc/os-release; then install_packages chromium-headless-shell; fi
test_folder browser
