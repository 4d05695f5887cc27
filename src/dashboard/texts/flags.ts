import { joinWithAnd, pluralize } from '../../authoring/description/words.ts'

/** The list of flags, the switch and the stale flags. */
export const flagsTexts = {
  flags: {
    count: (count: number) => pluralize(count, 'flag'),
    filter: 'Filter by key or description',
    tag: 'Tag',
    owner: 'Owner',
    state: (environment: string) => `State in ${environment}`,
    changed: (count: number) => `${count.toLocaleString('en')} updated. Refresh`,
    flag: 'Flag',
    day: 'Last 24 h',
    askedFor: (count: number) => (count === 0 ? 'No evaluations' : pluralize(count, 'evaluation')),
    lifecycle: 'Lifecycle',
    lastChange: 'Last change',
    columns: (hidden: number) => (hidden > 0 ? `Columns +${hidden}` : 'Columns'),
    by: 'by',
    create: 'New flag',
    emptyHeading: 'Release features without a deployment',
    emptyText: 'A flag turns a feature on or off for all users, some users or a percentage.',
    createFirst: 'Create your first flag',
    importFlags: 'Import flags',
    addExamples: 'Add example flags',
    examplesAdded: 'Example flags added',
    examples: (count: number) => pluralize(count, 'example flag'),
    removeExamples: 'Remove examples',
    noMatch: (text: string) => `No flags match “${text}”`,
    noMatchAtAll: 'No flags match these filters',
    ofAll: (count: number) => `This namespace has ${pluralize(count, 'flag')}.`,
    clear: 'Clear filters',
    switchLabel: (key: string, environment: string) => `${key} in ${environment}`,
    keyLabel: 'Key',
    keyHint: 'Your code uses this key.',
    descriptionLabel: 'Description',
    createNow: 'Create flag',
    offServing: (variation: string) => `Off, serving ${variation}`,
    mayNot: 'You do not have permission to change flags',
  },

  lifecycle: {
    permanent: 'permanent',
    temporary: 'temporary',
    until: (day: string) => `until ${day}`,
    over: { unused: 'unused', oneSided: 'same for everyone', overdue: 'overdue' },
  },

  switchOff: {
    killSwitch: (environment: string) => `Kill switch in ${environment}`,
    heading: (key: string, environment: string) => `Turn off ${key} in ${environment}?`,
    staysOn: (environment: string) => `It stays on in ${environment}.`,
    instead: (environment: string) => `Switch to ${environment}`,
    text: (environment: string, variation: string | undefined) =>
      variation === 'off'
        ? `The flag will be off for all users in ${environment}.`
        : `All users in ${environment} will get ${variation === undefined ? 'the default value in the code' : `the variation ${variation}`}.`,
    onlyDefault: (declared: readonly string[]) =>
      `This does not affect ${joinWithAnd(declared)}, only applications that use default.`,
    holds: 'Rollouts stop, and the flag stays off until someone turns it on, even after an import or an undo.',
    inEnvironment: 'Environment',
    reason: 'Reason (shown in the history)',
    reasonShort: 'Reason',
    go: (environment: string) => `Turn off in ${environment}`,
    switchedOff: (key: string, environments: readonly string[]) => `${key} is off in ${joinWithAnd(environments)}`,
    unconfirmed: (key: string) => `Still waiting for the cluster to confirm your change to ${key}…`,
    switchedOn: (key: string, environments: readonly string[]) => `${key} is on in ${joinWithAnd(environments)}`,
    scheduleEnded: (time: string) => `. This canceled the schedule, whose next step was on ${time}`,
  },

  stops: {
    stopped: 'Stopped',
    stoppedAt: (shares: string) => `Stopped at ${shares}`,
    pausedAt: (shares: string) => `Paused at ${shares}`,
    deeds: { off: 'turned off', back: 'set back the rollout of', pause: 'paused the rollout of' },
    more: (count: number) => pluralize(count, 'earlier stop'),
  },

  impact: { heading: 'Who is affected', checking: 'Checking who is affected…', settings: 'Changed settings' },

  switchOn: {
    back: 'Turn back on',
    heading: (key: string) => `Turn on ${key}?`,
    inherited: (from: string, production: string) => `The settings of ${from} also apply to ${production}.`,
    evaluations: (count: number) =>
      count === 0 ? 'No evaluations in the last 24 hours.' : `${pluralize(count, 'evaluation')} in the last 24 hours.`,
    partial: 'The counts are incomplete, so there may be more.',
    counting: 'Counting evaluations…',
    go: 'Turn on',
  },

  staleReasons: {
    unused: () => 'Not evaluated',
    oneSided: (variation: string) => `Always ${variation}`,
    overdue: () => 'Past its removal date',
  },

  rollouts: {
    count: (count: number, environment: string) => `${count.toLocaleString('en')} in ${environment}`,
    now: 'Now',
    rollout: 'rollout in',
    waiting: (share: string, condition: string) => `The step to ${share} ${condition}.`,
    soon: (share: string, time: string) => `next: ${share}, ${time}`,
    over: (key: string, environment: string) => `${key} has no active rollout in ${environment}`,
    overText: 'To start one, open the flag and choose Release.',
    upcoming: (step: string) => `It is scheduled to be ${step}.`,
    addPercentage: 'Roll out to a percentage',
    toFlag: 'View flag',
    choose: 'Choose a flag',
    next: 'Next scheduled step',
    guards: 'Guards',
    unguarded: 'None',
    scheduled: 'In progress',
    manual: 'Manual',
    bandit: ({ event, better }: { readonly event: string; readonly better?: 'up' | 'down' }) =>
      `Automatic: ${better === 'down' ? 'minimizes' : 'maximizes'} ${event}`,
    pause: 'Pause',
    paused: 'paused',
    goOnNow: 'Next step',
    goOn: (share: string) => `Change to ${share} now?`,
    goOnText: 'The next step runs immediately. Later steps keep their dates.',
    held: (key: string, share: string) => `${key} is at ${share}`,
    pausedAt: (key: string, share: string) => `Paused ${key} at ${share}`,
    emptyHeading: (environment: string) => `No active rollouts in ${environment}`,
    emptyText:
      'To start one, open a flag and choose Release. This list shows flags with a percentage or a scheduled step.',
  },
} as const
