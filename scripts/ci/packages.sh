#!/usr/bin/env bash
# Builds the packages and the executable, installs them, and runs the examples.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

is_short || install_browser
npm run pack
short_form server
PATH="$PWD/node_modules/.bin:$PATH" test_folder packages
