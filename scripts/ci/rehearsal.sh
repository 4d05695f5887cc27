#!/usr/bin/env bash
# rehearsal.sh [PROXY...]: plays a company behind each of these proxies: nginx, nginx-prefix, haproxy, caddy or traefik.
# The default is nginx.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

# Only Linux has all addresses of the visitors on loopback.
[ "$(uname -s)" = Linux ] || skip Linux
[ $# -gt 0 ] || set -- nginx

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
. scripts/ci/toolchains.sh
. scripts/ci/client-services.sh
install_client_services test/e2e/clients/requirements.txt

for proxy; do
  if [ "$proxy" != traefik ]; then
    have "${proxy%-prefix}" || install_packages "${proxy%-prefix}"
  elif ! have traefik; then
    need_programs micromamba
    micromamba create --yes --quiet --prefix "$work/traefik" --channel conda-forge traefik=3.7
    PATH="$PATH:$work/traefik/bin"
  fi
  REHEARSAL_PROXY="$proxy" test_folder rehearsal
done
