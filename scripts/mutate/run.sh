#!/usr/bin/env bash
# run.sh [OPTION…]: installs StrykerJS and runs it with these options. It has its own lock file, because it
# would add 157 packages to each installation of the project.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# From this folder, Stryker finds the Vitest of the project.
folder=node_modules/.cache/stryker
mkdir -p "$folder"
cp scripts/mutate/{.npmrc,package.json,package-lock.json} "$folder"
npm ci --prefix "$folder" --ignore-scripts
exec "$folder/node_modules/.bin/stryker" run scripts/mutate/stryker.config.json "$@"
