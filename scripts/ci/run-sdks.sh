#!/usr/bin/env bash
# Runs the SDKs that `sdks.sh` has installed in the folder $1. Runs in a network namespace of its own.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/ci/node-for-tests.sh

work="$1"
sdks="$PWD/test/conformance/sdks"
status=0
ip link set lo up
admin_key="$(flags_mesh keygen api)"
FLAGS_ADMIN_KEY="$admin_key" start_node
trap stop_node EXIT

# cases_hold SERVER LANGUAGE COMMAND…: runs the command with the URL of the node and the file of the cases.
cases_hold() {
  echo "SDK of $1 for $2:"
  TMPDIR="$work" timeout 120 "${@:3}" "$url" "$work/$1.json" || status=1
}

for server in Unleash LaunchDarkly; do
  name="${server,,}"
  node_modules/.bin/node "$sdks/serve-$name.ts" "$url" "$admin_key" >"$work/$server.json"
  cases_hold "$server" Python "$work/venv/bin/python" "$sdks/python/${name}_test.py"
  cases_hold "$server" Go "$work/go/$name"
  cases_hold "$server" Java java -Dslf4j.internal.verbosity=ERROR -cp "$(cat "$work/classpath")" "$sdks/java/${server}Test.java"
done
exit "$status"
