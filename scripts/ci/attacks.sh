#!/usr/bin/env bash
# Sends overload and malformed input to real nodes.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

short_form raw-http
if ! is_short && can_install; then install_packages libfaketime e2fsprogs; fi
test_folder attacks
