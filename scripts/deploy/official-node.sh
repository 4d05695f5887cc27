#!/usr/bin/env bash
# official-node.sh x64|arm64: downloads the Node.js program of .nvmrc from its makers and checks their signature. Prints
# its path in dist/. Releases contain it. Requires curl, gpgv and xz.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

version="v$(tr -d v <.nvmrc)"
name="node-$version-linux-$1"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
get() { curl --fail --silent --show-error --location --proto '=https' --retry 3 --output "$work/$1" "$2"; }
get keys.kbx https://github.com/nodejs/release-keys/raw/HEAD/gpg/pubring.kbx
get signed.txt "https://nodejs.org/dist/$version/SHASUMS256.txt.asc"
get "$name.tar.xz" "https://nodejs.org/dist/$version/$name.tar.xz"
gpgv --keyring "$work/keys.kbx" --output "$work/SHASUMS256.txt" "$work/signed.txt"
(cd "$work" && grep -F " $name.tar.xz" SHASUMS256.txt | sha256sum --check --strict) >&2
mkdir -p dist
tar -xJf "$work/$name.tar.xz" -C dist "$name/bin/node" "$name/LICENSE"
echo "dist/$name/bin/node"
