#!/usr/bin/env bash
# Runs experiments and guards with each client for Node.js. Then runs the published SDKs of Unleash and LaunchDarkly for
# Python, Go and Java against a node with API keys. `npm test` does this for Node.js.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"
. scripts/ci/toolchains.sh

need_programs python3 go mvn javac
install_packages iproute2
unshare --map-root-user --net --mount true || skip 'network namespaces'
test_folder sdks

sdks="$PWD/test/conformance/sdks"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
python_with "$sdks/python/requirements.txt"
go -C "$sdks/go" build -o "$work/go/" ./...
write_classpath "$sdks/java/pom.xml"

# A misconfigured SDK connects to its vendor, so the SDKs run in a network namespace that has only loopback.
unshare --map-root-user --net scripts/ci/run-sdks.sh "$work"
