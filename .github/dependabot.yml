# All versions are exact, so updates arrive only through these pull requests. A new Node.js image needs the same version
# in .nvmrc and the npm packages of Node.js: test/scripts/exact-versions.test.ts compares them.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /scripts/mutate]
    schedule: { interval: weekly }
    versioning-strategy: increase
    groups:
      minor-and-patch: { update-types: [minor, patch] }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
  - package-ecosystem: docker
    directory: /
    schedule: { interval: weekly }
