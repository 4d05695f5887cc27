#!/usr/bin/env bash
# Tests the installation from a git repository, which also installs the packages for development.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

[ -e .git ] || skip 'a git repository'
test_folder git-install
