#!/usr/bin/env bash
# Sends overload and malformed input to real nodes.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

if can_install; then install_packages libfaketime e2fsprogs; fi
test_folder attacks
