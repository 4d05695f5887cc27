#!/usr/bin/env bash
# Installs published OpenFeature providers for other languages, and tests them without a network (run-providers.sh).
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"
. scripts/ci/toolchains.sh

providers="$PWD/test/conformance/providers"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

need_programs python3 go mvn javac
install_packages iproute2
unshare --map-root-user --net --mount true || skip 'network namespaces'

cp -r "$providers/javascript" "$work/javascript"
cp -r "$providers/go" "$work/go"
mkdir "$work/go/example"
cp docs/examples/evaluate.go "$work/go/example"
go -C "$work/go" build -o "$work/programs/" ./example ./inprocess
go -C "$work/go" test -c -o "$work/programs/test" .
python_with "$providers/python/requirements.txt"
npm --prefix "$work/javascript" ci --ignore-scripts
write_classpath "$providers/java/pom.xml"

# The providers can reach only loopback, where the name of the mesh has the addresses of three nodes.
printf '127.0.0.%s mesh.test\n' 1 2 3 >"$work/hosts"
echo '127.0.0.1 localhost' >>"$work/hosts"
unshare --map-root-user --net --mount bash -c \
  'ip link set lo up && mount --bind "$0/hosts" /etc/hosts && scripts/ci/run-providers.sh "$0"' "$work"
