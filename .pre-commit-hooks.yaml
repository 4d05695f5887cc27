# Hooks for https://pre-commit.com, see docs/guides/command-line.md. They use the mesh in FLAGS_URL and FLAGS_API_KEY, or the
# one from `flags-mesh login`.
- id: flags-apply-dry-run
  name: flag files are valid
  description: Shows what `flags-mesh apply` would change. Fails if a file is invalid.
  language: script
  entry: scripts/deploy/flags-mesh apply --dry-run
  args: [--file, flags]
  files: ^flags/
  pass_filenames: false
  verbose: true
- id: flags-stale
  name: no flag is stale
  description: Fails if a flag can be removed.
  language: script
  entry: scripts/deploy/flags-mesh stale --fail
  pass_filenames: false
  always_run: true
  stages: [pre-push]
