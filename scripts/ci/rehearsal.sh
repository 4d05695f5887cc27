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

from_conda_forge() {
  need_programs micromamba
  micromamba create --yes --quiet --prefix "$work/${1%=*}" --channel conda-forge "$1"
  PATH="$work/${1%=*}/bin:$PATH"
}

for proxy; do
  case "$proxy" in
    caddy) from_conda_forge caddy=2.11.2 ;;
    traefik) from_conda_forge traefik=3.7 ;;
    *) have "${proxy%-prefix}" || install_packages "${proxy%-prefix}" ;;
  esac
  REHEARSAL_PROXY="$proxy" test_folder rehearsal
done
