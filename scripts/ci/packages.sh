#!/usr/bin/env bash
# Builds the packages and the executable, installs them, and runs the examples.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

install_browser
npm run test:packages
