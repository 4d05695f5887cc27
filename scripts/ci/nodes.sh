#!/usr/bin/env bash
# Runs the slow tests and those with real processes. A test whose program is missing names it in the summary.
. "$(dirname "${BASH_SOURCE[0]}")/step.sh"

if can_install; then
  install_packages prometheus gnupg gpgv xz-utils
  is_short || install_packages prometheus-alertmanager
fi
npm run test:nodes
