#!/usr/bin/env bash
# Tests the servers and clients of earlier releases, which come from git, together with the current ones.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"
. scripts/ci/toolchains.sh

need_history
short_form comparison rolling-upgrade earlier-clients
if is_short; then
  test_folder upgrades
  exit
fi

need_programs python3 go
need_java
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
python_with clients/python/requirements.txt
PATH="$work/venv/bin:$PATH" test_folder upgrades "$@"
