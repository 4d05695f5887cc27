#!/usr/bin/env bash
# Tests the Helm chart in a Kubernetes cluster of one machine, in namespaces of its own. Needs root, micromamba and the
# Debian packages below. Skips the test if one of them is missing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

skip() {
  echo "Skipped the test in a Kubernetes cluster: $*" >&2
  exit 0
}
[ "$(uname -s)" = Linux ] || skip 'it needs Linux'
[ "$(id -u)" -eq 0 ] || skip 'it needs root'
command -v micromamba >/dev/null || skip 'micromamba is missing'
unshare --net --mount --pid --fork true 2>/dev/null || skip 'cannot create namespaces'

work="$(mktemp -d)"
name="flags-${work##*.}"
finish() {
  # All processes and mounts ended with their namespaces. The kernel needs a moment to release their control groups.
  for _ in {1..40}; do
    find /sys/fs/cgroup -depth -type d -path "*/$name*" -exec rmdir {} + 2>/dev/null
    [ -n "$(find /sys/fs/cgroup -maxdepth 2 -name "$name" -print -quit)" ] || break
    sleep 0.25
  done
  rm -rf "$work"
}
trap finish EXIT

missing=()
need() { [ -x "$1" ] || command -v "$1" >/dev/null || missing+=("$2"); }
need /usr/lib/cni/bridge containernetworking-plugins
need ip iproute2
need nft nftables
for command in containerd runc openssl curl; do need "$command" "$command"; done
if [ "${#missing[@]}" -gt 0 ]; then
  { apt-get update -qq && apt-get install -y -qq --no-install-recommends "${missing[@]}"; } >"$work/install.log" 2>&1 || skip "cannot install ${missing[*]}"
fi
programs=(kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd coredns)
micromamba create --yes --quiet --prefix "$work/kubernetes" --channel conda-forge "${programs[@]}" >"$work/install.log" 2>&1 ||
  skip "cannot install ${programs[*]}: $(tail -n 1 "$work/install.log")"

node_modules/.bin/node scripts/build.mjs page
node_modules/.bin/node scripts/pack/server.ts
last="$(node_modules/.bin/node --input-type=module --eval "
  import { lastRelease } from './test/compatibility/recordings.ts'
  import { checkOut } from './test/support/check-out.ts'
  console.log(checkOut(lastRelease))")"
node_modules/.bin/node "$last/scripts/pack/server.ts"
SECONDS=0
unshare --net --mount --pid --fork --kill-child --mount-proc scripts/ci/kubernetes/test.sh "$work" "$name" "$last"
echo "The chart passed in a cluster in $SECONDS s."
