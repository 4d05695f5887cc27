name: Check flags
description: Shows who the files would affect, and which flags they would change. Fails if a file is invalid or a flag is stale.
inputs:
  url:
    description: Address of a node, or of several, separated by commas
    required: true
  api-key:
    description: An API key with the role read
    required: true
  files:
    description: A file, or a folder with files, in JSON or YAML
    default: flags
  three-way:
    description: Set to true if your pipeline runs apply --three-way
    default: 'false'
  stale-days:
    description: Fail if a flag has been stale for this number of days; empty to disable
    default: '30'
runs:
  using: composite
  steps:
    - name: Show the changes
      shell: bash
      env: { FLAGS_URL: '${{ inputs.url }}', FLAGS_API_KEY: '${{ inputs.api-key }}', FILES: '${{ inputs.files }}', THREE_WAY: '${{ inputs.three-way }}' }
      run: |
        options=(--dry-run --file "$FILES")
        if [ "$THREE_WAY" = true ]; then options+=(--three-way); fi
        { echo '```'; "$GITHUB_ACTION_PATH/../../../scripts/deploy/flags-mesh" apply "${options[@]}"; echo '```'; } | tee -a "$GITHUB_STEP_SUMMARY"
    - name: Find stale flags
      if: inputs.stale-days != ''
      shell: bash
      env: { FLAGS_URL: '${{ inputs.url }}', FLAGS_API_KEY: '${{ inputs.api-key }}', DAYS: '${{ inputs.stale-days }}' }
      run: |
        "$GITHUB_ACTION_PATH/../../../scripts/deploy/flags-mesh" stale --fail --days "$DAYS"
