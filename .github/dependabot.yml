# All versions are exact, so updates arrive only through these pull requests. Node.js is the exception: several files
# must change together, which `npm run node:update` does.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /scripts/mutate]
    schedule: { interval: weekly }
    versioning-strategy: increase
    groups:
      minor-and-patch: { update-types: [minor, patch] }
    ignore:
      - dependency-name: node-linux-*
      - dependency-name: node-darwin-*
      - dependency-name: node-bin-darwin-*
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
