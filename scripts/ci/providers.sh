#!/usr/bin/env bash
# Installs published OpenFeature providers for other languages, and tests them without a network (run-providers.sh).
# Prints which languages it skips because their tools or packages are missing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/ci/toolchains.sh

providers="$PWD/test/conformance/providers"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

if ! unshare --map-root-user --net --mount ip link set lo up 2>"$work/unshare.log"; then
  echo "Skipped the providers: cannot create a network namespace ($(cat "$work/unshare.log"))" >&2
  exit 0
fi

# prepare LANGUAGE PROGRAM COMMAND…: installs the packages of a language.
prepare() {
  local log="$1"
  if ! have "$2"; then
    echo "Skipped the providers for $1: $2 is missing" >&2
  elif "${@:3}" >/dev/null; then
    touch "$work/$1.installed"
  else
    echo "Skipped the providers for $1: $(grep -m 1 ERROR "$work/$1.log" || lastly)" >&2
  fi
}

cp -r "$providers/javascript" "$work/javascript"
cp -r "$providers/go" "$work/go"
mkdir "$work/go/example"
cp docs/examples/evaluate.go "$work/go/example"
go_programs() {
  install go -C "$work/go" build -o "$work/programs/" ./example ./inprocess && install go -C "$work/go" test -c -o "$work/programs/test" .
}

prepare Go go go_programs &
prepare Python python3 python_with "$providers/python/requirements.txt" &
prepare JavaScript npm install npm --prefix "$work/javascript" ci --ignore-scripts &
prepare Java javac classpath_of "$providers/java/pom.xml" &
wait

# The providers can reach only loopback, where the name of the mesh has the addresses of three nodes.
printf '127.0.0.%s mesh.test\n' 1 2 3 >"$work/hosts"
echo '127.0.0.1 localhost' >>"$work/hosts"
# The first test needs a high priority, and a process in a user namespace cannot raise its own.
nice -n -15 unshare --map-root-user --net --mount bash -c \
  'ip link set lo up && mount --bind "$0/hosts" /etc/hosts && scripts/ci/run-providers.sh "$0"' "$work"
