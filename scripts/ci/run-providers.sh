#!/usr/bin/env bash
# run-providers.sh FOLDER: tests the providers that providers.sh has installed in the folder, and the documented
# examples, against a node with API keys. Then tests those that evaluate in process against a mesh of three nodes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/ci/node-for-tests.sh

work="$1"
providers="$PWD/test/conformance/providers"
status=0

# example LANGUAGE COMMAND…: runs an example of docs/examples/ and checks its output.
example() {
  local answer
  answer="$(FLAGS_URL="$url" FLAGS_API_KEY="$key" timeout 120 "${@:2}")" || true
  [ "${answer,,}" = 'new-checkout: true' ] && return
  echo "The example for $1 prints \"$answer\"." >&2
  status=1
}

# in_process NAME POLL_MS PROTOCOL COMMAND: adds a program for follow-mesh.ts.
in_process() { printf '%s\t%s\t%s\t%s\n' "$@" >>"$work/programs.tsv"; }

start_node --flagd-port 8014
timeout 300 "$work/venv/bin/python" "$providers/python/many_flags.py" "$url" 8014 || status=1
stop_node

admin_key="$(flags_mesh keygen api)"
FLAGS_ADMIN_KEY="$admin_key" start_node
trap stop_node EXIT
FLAGS_URL="$url" FLAGS_API_KEY="$admin_key" flags_mesh import --yes "$providers/flags.json" >/dev/null
# Applications use a key with the role evaluate.
key="$(FLAGS_URL="$url" FLAGS_API_KEY="$admin_key" flags_mesh keys create providers --role evaluate)"
# A port without a server.
nobody=http://127.0.0.1:1

example curl docs/examples/evaluate.sh
in_process 'flagd for Node.js' 0 flagd "node_modules/.bin/node $providers/in-process.ts"

echo 'Provider for Python:'
timeout 120 "$work/venv/bin/python" "$providers/python/provider_test.py" "$url" "$nobody" "$key" || status=1
example Python "$work/venv/bin/python" docs/examples/evaluate.py
in_process 'flagd for Python' 0 flagd "$work/venv/bin/python $providers/python/in_process.py"
in_process 'GO Feature Flag for Python' 1000 goff "$work/venv/bin/python $providers/python/in_process.py"

echo 'Provider for JavaScript:'
(cd "$work/javascript" && FLAGS_NODE="$url" FLAGS_NOBODY="$nobody" FLAGS_KEY="$key" timeout 120 "$OLDPWD/node_modules/.bin/node" --test) || status=1

classpath="$(cat "$work/classpath")"
echo 'Provider for Java:'
timeout 120 java -cp "$classpath" "$providers/java/ProviderTest.java" "$url" "$nobody" "$key" || status=1
example Java java -cp "$classpath" docs/examples/Evaluate.java
in_process 'flagd for Java' 0 flagd "java -cp $classpath $providers/java/InProcess.java"

echo 'Provider for Go:'
FLAGS_NODE="$url" FLAGS_NOBODY="$nobody" FLAGS_KEY="$key" timeout 120 "$work/programs/test" || status=1
example Go "$work/programs/example"
in_process 'flagd for Go' 0 flagd "$work/programs/inprocess"
in_process 'GO Feature Flag for Go' 100 goff "$work/programs/inprocess"

echo 'Providers that evaluate in process:'
timeout 300 node_modules/.bin/node "$providers/follow-mesh.ts" mesh.test "$work/programs.tsv" || status=1
exit "$status"
