#!/usr/bin/env bash
# Builds Dockerfile.arm64 for this machine with Buildah, and starts the image with its own user, settings and command.
# The base image consists of programs of this machine, so the step needs no engine and no registry of images.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

need_namespaces
install_packages buildah iproute2 curl
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
export BUILDAH_ISOLATION=chroot BUILDAH_FORMAT=docker CONTAINERS_STORAGE_CONF="$work/storage.conf"
printf '[storage]\ndriver = "vfs"\ngraphroot = "%s/images"\nrunroot = "%s/run"\n' "$work" "$work" >"$CONTAINERS_STORAGE_CONF"

container="$(buildah from scratch)"
base="$(buildah mount "$container")"
mkdir -p "$base"/{bin,etc,root,usr/bin,usr/local/bin,usr/local/lib}
install -d -m 1777 "$base/tmp"
cp -L node_modules/.bin/node "$base/usr/local/bin"
cp -L /bin/sh "$base/bin"
for program in env find mkdir; do cp -L "$(command -v "$program")" "$base/usr/bin"; done
# The native modules of the bundler need further libraries.
ldd "$base"/{bin,usr/bin,usr/local/bin}/* node_modules/@rolldown/binding-*-gnu/*.node | grep -oE '\s/\S+' | sort -u |
  while read -r library; do install -D "$library" "$base$library"; done
cp -r "$(dirname "$(realpath "$(command -v npm)")")/.." "$base/usr/local/lib/npm"
ln -s ../lib/npm/bin/npm-cli.js "$base/usr/local/bin/npm"
printf 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n' >"$base/etc/passwd"
printf 'root:x:0:\nnode:x:1000:\n' >"$base/etc/group"
buildah config --env PATH=/usr/local/bin:/usr/bin:/bin --env npm_config_registry="$(npm config get registry)" "$container"
if [ -n "${NODE_EXTRA_CA_CERTS:-}" ]; then
  install -m 644 "$NODE_EXTRA_CA_CERTS" "$base/etc/certificates.pem"
  buildah config --env NODE_EXTRA_CA_CERTS=/etc/certificates.pem "$container"
fi
buildah commit --quiet --rm "$container" "docker.io/library/node:$(cat .nvmrc)-slim"

buildah build --pull-never --file Dockerfile.arm64 --build-arg PLATFORM="linux/$(dpkg --print-architecture)" --tag flags-mesh .

# The node listens on all addresses, so it gets a network of its own. It ends with its namespace of processes.
unshare --net --pid --fork --kill-child --mount-proc scripts/ci/run-image.sh
