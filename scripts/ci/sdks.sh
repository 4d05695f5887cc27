#!/usr/bin/env bash
# Runs experiments and guards with each client for Node.js. Then runs the published SDKs of Unleash and LaunchDarkly for
# Python, Go and Java against a node with API keys. `npm test` does this for Node.js. Prints which languages it skips
# because their tools or packages are missing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/ci/toolchains.sh

npx vitest run --project e2e test/e2e/sdks/

sdks="$PWD/test/conformance/sdks"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
skipped() { echo "Skipped the SDKs for $1: $2" >&2; }

# A misconfigured SDK connects to its vendor, so the SDKs run in a network namespace that has only loopback.
isolated=(unshare --net)
# Other users than root also need a user namespace.
[ "$(id -u)" -eq 0 ] || isolated+=(--map-root-user)
if ! "${isolated[@]}" ip link set lo up 2>"$work/unshare.log"; then
  echo "Skipped the SDKs: cannot create a network namespace ($(cat "$work/unshare.log"))" >&2
  exit 0
fi

if ! have python3; then
  skipped Python 'python3 is missing'
elif ! python_with "$sdks/python/requirements.txt"; then
  skipped Python "$(lastly)"
  rm -rf "$work/venv"
fi

if ! have go; then
  skipped Go 'go is missing'
elif ! install go -C "$sdks/go" build -o "$work/go/" ./...; then
  skipped Go "$(lastly)"
  rm -rf "$work/go"
fi

if ! { have mvn && have javac; }; then
  skipped Java 'Maven or the JDK is missing'
elif ! classpath_of "$sdks/java/pom.xml" >/dev/null; then
  skipped Java "$(grep -m 1 ERROR "$work/install.log")"
  rm -f "$work/classpath"
fi

"${isolated[@]}" scripts/ci/run-sdks.sh "$work"
