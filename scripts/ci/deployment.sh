#!/usr/bin/env bash
# Tests the kill switch in the production guide's deployment, behind real proxies.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

# Only Linux has all addresses of the clients on loopback.
[ "$(uname -s)" = Linux ] || skip Linux
for proxy in nginx haproxy; do have "$proxy" || install_packages "$proxy"; done
test_folder deployment
