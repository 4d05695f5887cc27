#!/usr/bin/env bash
# Tests /openapi.json with Schemathesis against an open node and a node with API keys. Both runs take
# FLAGS_SCHEMATHESIS_SECONDS, 90 by default. FLAGS_SCHEMATHESIS_SEED replaces the fixed seed.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"
. scripts/ci/node-for-tests.sh
. scripts/ci/toolchains.sh

seconds="${FLAGS_SCHEMATHESIS_SECONDS:-90}"
here=test/conformance/schemathesis

need_programs python3
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
python_with "$here/requirements.txt"

admin_key="$(flags_mesh keygen api)"

# run [OPTION…]: tests a node of its own. Excludes streams, because they do not end.
run() (
  start_node || exit
  trap stop_node EXIT
  cd "$work" || exit
  venv/bin/schemathesis --config-file "$OLDPWD/$here/schemathesis.toml" run "$url/openapi.json" --max-time "$seconds" \
    --exclude-path-regex stream --seed "${FLAGS_SCHEMATHESIS_SEED:-1}" --request-timeout 10 --no-color --output-truncate false "$@"
)

FLAGS_ADMIN_KEY="$admin_key" run --header "X-API-Key: $admin_key" >"$work/with-keys.log" 2>&1 &
with_keys=$!
status=0
run || status=1
wait "$with_keys" || status=1
cat "$work/with-keys.log"
exit "$status"
