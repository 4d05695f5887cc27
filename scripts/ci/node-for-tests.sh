# shellcheck shell=bash
# Functions for other scripts. start_node [OPTION…] starts a node without a data directory and sets `url`. stop_node
# stops it. flags_mesh runs the command line.

# The bundle starts in half the time of the sources.
node_modules/.bin/node scripts/build.mjs server
flags_mesh() { node_modules/.bin/node dist/server/main.js "$@"; }

start_node() {
  node_log="$(mktemp)"
  node_modules/.bin/node dist/server/main.js --host 127.0.0.1 --port 0 --mesh-port 0 --multicast off --data-dir :memory: --log-level info "$@" \
    >"$node_log" 2>&1 &
  node_pid=$!
  # On a busy machine, a start takes more than ten seconds.
  for _ in $(seq 1000); do
    url="$(sed -n 's/.*"url":"\([^"]*\)".*"msg":"ready".*/\1/p' "$node_log" | head -n 1)"
    [ -n "$url" ] && return
    kill -0 "$node_pid" 2>/dev/null || break
    sleep 0.1
  done
  cat "$node_log" >&2
  return 1
}

stop_node() {
  kill "$node_pid" 2>/dev/null || true
  wait "$node_pid" 2>/dev/null || true
  rm -f "$node_log"
}
