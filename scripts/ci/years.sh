#!/usr/bin/env bash
# Lets three nodes live through three years of use, or as many as YEARS says.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

test_folder years "$@"
