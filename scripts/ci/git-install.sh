#!/usr/bin/env bash
# Tests the installation from a git repository, which also installs the packages for development.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
node_modules/.bin/node node_modules/vitest/vitest.mjs run --project e2e test/e2e/packages/git.test.ts
