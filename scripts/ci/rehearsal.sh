#!/usr/bin/env bash
# rehearsal.sh [PROXY...]: plays a company behind each of these proxies: nginx, nginx-prefix, haproxy, caddy or traefik.
# Installs Traefik with micromamba, and needs the Debian packages of the others. Without an argument, uses nginx, and
# skips the test if it is missing. The services in Python and Go take part if their packages can be installed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
PATH="$PATH:/usr/sbin"

if [ $# -eq 0 ]; then
  # Only Linux has all addresses of the visitors on loopback.
  [ "$(uname -s)" = Linux ] && command -v nginx >/dev/null ||
    { echo 'Skipped the rehearsal of production: it needs Linux and nginx' >&2; exit 0; }
  set -- nginx
fi

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
. scripts/ci/toolchains.sh
. scripts/ci/client-services.sh
install_client_services test/e2e/clients/requirements.txt

for proxy; do
  if [ "$proxy" = traefik ] && ! command -v traefik >/dev/null; then
    micromamba create --yes --quiet --prefix "$work/traefik" --channel conda-forge traefik=3.7
    PATH="$PATH:$work/traefik/bin"
  fi
  REHEARSAL_PROXY="$proxy" node_modules/.bin/node node_modules/vitest/vitest.mjs run --project e2e test/e2e/rehearsal/ --reporter=verbose
done
