/** The words and short texts that many screens share. */
export const commonTexts = {
  title: 'Flags',
  toContent: 'Skip to content',
  cancel: 'Cancel',
  close: 'Close',
  savedWithWarnings: 'Saved with warnings',
  edit: 'Edit',
  moreActions: 'More actions',
  noJson: (issue: string) => `Invalid JSON: ${issue}`,
  undo: 'Undo',
  unknown: '?',
  none: '–',
  actions: 'Actions',
  off: 'off',
  on: 'on',
  loading: 'Loading',

  notLoaded: {
    flags: 'Cannot load the flags.',
    mesh: 'Cannot load node status.',
    proposals: 'Cannot load the proposals.',
    changes: 'Cannot load the changes.',
    evaluations: 'Cannot load the evaluations.',
    events: 'Cannot check which events are arriving.',
    guards: 'Cannot load guard status.',
    omitted: 'Cannot check which SDKs receive the flag.',
    preview: 'Cannot preview the change.',
    segments: 'Cannot load the segments.',
    steps: 'Cannot load the steps of the last release.',
    stops: 'Cannot check which flags are stopped.',
    stale: 'Cannot check which flags are stale.',
  },

  broken: {
    heading: 'Something went wrong',
    text: 'Nothing was saved. If you edited the flag as JSON, fix it on the JSON tab.',
    again: 'Try again',
  },

  screens: {
    flags: 'Flags',
    rollouts: 'Rollouts',
    user: 'User',
    now: 'Recent changes',
    mesh: 'Cluster',
    environments: 'Environments',
    segments: 'Segments',
    conflicts: 'Conflicts',
    audit: 'Audit log',
    keys: 'API keys',
    import: 'Import',
  },

  groups: { release: 'Release', organize: 'Organize', administration: 'Administration' },

  selection: {
    all: 'Select all',
    one: (name: string) => `Select ${name}`,
    count: (count: number) => `${count.toLocaleString('en')} selected`,
    clear: 'Clear',
  },

  filters: { open: 'Filter', any: 'any', period: 'Period' },

  secret: {
    text: 'Copy it now. It is shown only once.',
    kept: 'I saved it',
    leaveHeading: 'Close without copying?',
    leaveText: 'The dashboard cannot show it again.',
    back: 'Back',
    leave: 'Close',
  },

  ago: {
    now: 'just now',
    seconds: (n: number) => `${n} s ago`,
    minutes: (n: number) => `${n} min ago`,
    hours: (n: number) => `${n} h ago`,
    yesterday: 'yesterday',
    days: (n: number) => `${n} days ago`,
  },
} as const
