#!/usr/bin/env bash
# Tests the Helm chart in a Kubernetes cluster of one machine, in namespaces of its own. Needs root, micromamba and the
# Debian packages below.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

need_namespaces
need_history
need_programs micromamba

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

install_packages containernetworking-plugins iproute2 nftables openssl curl
# The packages of Docker contain both programs, and conflict with those of Debian.
for program in containerd runc; do have "$program" || install_packages "$program"; done
programs=(kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd coredns)
micromamba create --yes --quiet --prefix "$work/kubernetes" --channel conda-forge "${programs[@]}"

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
