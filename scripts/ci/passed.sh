#!/usr/bin/env bash
# passed.sh check TEST PATH...: succeeds if the test has passed with the current content of these paths and of itself.
# passed.sh state TEST PATH...: prints the line that records this in `.ci/passed`.
#
# `.ci/run` skips such tests, and updates `.ci/passed`. Commit that file, because a clean clone has no other memory.
# With LAST_PASSED_COMMIT, compares with that commit instead. A missing record, commit or path means that the test runs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

action=$1 test=$2
shift
for path in "$@"; do
  [ -e "$path" ] || { echo "$path does not exist. Correct the paths in .ci/run." >&2; exit 1; }
done

# Includes changes that are not committed. A deleted file has no hash.
state() {
  local files file digest
  files="$(git ls-files --cached --others --exclude-standard -- "$@" | LC_ALL=C sort -u)" || return
  digest="$({
    echo "$files"
    while IFS= read -r file; do [ ! -f "$file" ] || echo "$file"; done <<<"$files" | git hash-object --stdin-paths
  } | git hash-object --stdin)" || return
  echo "$digest $test"
}

if [ "$action" = state ]; then
  state "$@"
elif [ -n "${LAST_PASSED_COMMIT+set}" ]; then
  git diff --quiet "$(git rev-parse --quiet --verify "$LAST_PASSED_COMMIT^{commit}" || echo missing)" -- "$@" 2>/dev/null || exit 1
else
  line="$(state "$@")" && grep -qsxF "$line" .ci/passed || exit 1
fi
