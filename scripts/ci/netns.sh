#!/usr/bin/env bash
# Tests real nodes in virtual networks.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

need_namespaces
install_packages iproute2 nftables vde-switch vde-wirefilter
is_short || for proxy in nginx haproxy; do have "$proxy" || install_packages "$proxy"; done
short_form discovery
PATH="$PWD/node_modules/.bin:$PATH" test_folder netns
