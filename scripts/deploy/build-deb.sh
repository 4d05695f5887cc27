#!/usr/bin/env bash
# build-deb.sh [amd64|arm64 [NODE]]: writes dist/flags-mesh_VERSION_ARCHITECTURE.deb, which contains the Node.js program
# NODE, by default that of the npm package. It runs on Debian 12, Ubuntu 24.04 and Raspberry Pi OS, or newer. Requires
# dpkg-deb, and builds for both architectures on any machine.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

[ -x node_modules/.bin/node ] || { echo 'The packages are missing. Run: npm ci --ignore-scripts' >&2; exit 1; }
architecture="${1:-$(dpkg --print-architecture)}"
node="${2:-}"
version="$(node_modules/.bin/node -p 'require("./package.json").version')"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
stage="$work/stage"
home="$stage/usr/lib/flags-mesh"
mkdir -p "$home" "$stage/usr/bin" "$stage/usr/lib/systemd/system" "$stage/etc/flags-mesh" "$stage/DEBIAN"

# The content of the npm package, and the Node.js from the lock file.
node_modules/.bin/node scripts/pack/server.ts
cp -r dist/flags-mesh/. "$home"
if [ -z "$node" ]; then
  runtime="node-linux-${architecture/amd64/x64}"
  locked() { node_modules/.bin/node -p "require('./package-lock.json').packages['node_modules/$runtime'].$1"; }
  npm pack --json --pack-destination "$work" "$runtime@$(locked version)" | grep --fixed-strings "$(locked integrity)" >/dev/null ||
    { echo "The checksum of $runtime differs from the lock file." >&2; exit 1; }
  tar -xzf "$work/$runtime"-*.tgz -C "$work"
  node="$work/package/bin/node"
fi
install -D "$node" "$home/bin/node"
node_modules/.bin/node --input-type=module --eval "
  import { nodeLicense } from './scripts/pack/licenses.ts'
  process.stdout.write(nodeLicense('.', process.argv[1]))" "$node" >"$home/NODE-LICENSE.txt"
mkdir -p "$stage/usr/share/doc/flags-mesh"
(cd "$home" && tail -n +1 LICENSE THIRD-PARTY-LICENSES.txt NODE-LICENSE.txt) >"$stage/usr/share/doc/flags-mesh/copyright"
# Removes the symbol table, which takes 33 MB, if this machine has the tools for the architecture.
"$([ "$architecture" = arm64 ] && echo aarch64 || echo x86_64)-linux-gnu-strip" "$home/bin/node" 2>/dev/null || true

cat >"$stage/usr/bin/flags-mesh" <<EOF
#!/bin/sh
exec /usr/lib/flags-mesh/bin/node --max-semi-space-size=8 --disable-sigusr1 /usr/lib/flags-mesh/lib/main.js "\$@"
EOF
cp scripts/deploy/debian/flags-mesh.service "$stage/usr/lib/systemd/system"
cp scripts/deploy/debian/settings "$stage/etc/flags-mesh"
cp scripts/deploy/debian/{postinst,prerm,postrm} "$stage/DEBIAN"
chmod 755 "$stage/usr/bin/flags-mesh" "$stage"/DEBIAN/p*
echo /etc/flags-mesh/settings >"$stage/DEBIAN/conffiles"
# Debian sorts 0.4.0~dev before 0.4.0, and 0.4.0-dev after it.
cat >"$stage/DEBIAN/control" <<EOF
Package: flags-mesh
Version: $(tr - "~" <<<"$version")
Architecture: $architecture
Maintainer: The maintainers of Flags <flags-mesh@localhost>
Depends: libatomic1, libstdc++6
Recommends: systemd (>= 250)
Installed-Size: $(du -sk "$stage" | cut -f1)
Section: net
Priority: optional
Description: feature-flag server with built-in clustering
 All nodes accept writes and evaluate flags from memory. Includes Node.js.
EOF

package="dist/flags-mesh_${version}_$architecture.deb"
dpkg-deb --root-owner-group -Zzstd -z9 --build "$stage" "$package"
du -h "$package"
