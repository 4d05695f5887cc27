#!/usr/bin/env bash
# changed-lately.sh PATH...: succeeds if a file under these paths differs from the commit in LAST_PASSED_COMMIT.
# Otherwise, `.ci/run` skips the tests of these files. Also succeeds if that commit, the history or a path is missing.
#
# Without the variable, compares with the state of a day before the newest commit. A clean clone does not know which
# commits have passed, so this estimate also skips tests that failed earlier.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

for path in "$@"; do
  [ -e "$path" ] || { echo "$path does not exist. Correct the paths in .ci/run." >&2; exit 0; }
done
if [ -n "${LAST_PASSED_COMMIT+set}" ]; then
  base="$(git rev-parse --quiet --verify "$LAST_PASSED_COMMIT^{commit}")" || exit 0
else
  newest="$(git log -1 --format=%ct)" || exit 0
  # A merge counts as one change at the time of the merge, even if its commits are older.
  base="$(git rev-list --first-parent --max-count=1 --before="$((newest - 24 * 3600))" HEAD)"
fi
[ -z "$base" ] || ! git diff --quiet "$base" -- "$@"
