#!/usr/bin/env bash
# Tests the dashboard in Chromium.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

install_browser
short_form journeys
test_folder browser
