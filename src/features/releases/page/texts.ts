import { capitalize, pluralize } from '../../../authoring/description/words.ts'

/** The guards of a rollout. */
export const guardTexts = {
  heading: 'Guards',
  text: 'Stop the rollout based on an event, such as errors',
  add: 'Add guard',
  remove: (event: string) => `Remove the guard for ${event}`,
  event: 'Event',
  optionalEvent: 'Guard event (optional)',
  when: 'Stop if the event is',
  frequency: { down: 'more frequent', up: 'less frequent' },
  tolerance: 'By more than (%)',
  action: 'Action',
  actions: { off: 'Turn off the flag', pause: 'Pause the rollout' },
  waits: 'The flag is off. The guard starts counting again when you turn it on.',
  saved: (key: string) => `Saved the guards for ${key}`,
} as const

/** The dialog that starts a release. */
export const releaseTexts = {
  release: 'Release…',
  resume: 'Resume…',
  heading: (key: string) => `Release ${key}`,
  variation: 'Variation to release',
  steps: 'Steps (%)',
  noSteps: 'Enter percentages from 0 to 100, such as 0.5, 25, 100.',
  byUser: 'Such as company. Leave empty to split by user',
  every: 'Time between steps',
  minUsers: 'Each step also waits for',
  users: (count: number) => (count === 0 ? 'Nothing else' : `${pluralize(count, 'user')} with the feature`),
  testEvent: (event: string) =>
    `The release waits for a first ${event} event, which proves that the guard works. To send a test event, have your service evaluate the flag and then call track('${event}', user) for the same user.`,
  plan: 'Plan',
  start: 'Start release',
  started: (key: string, environment: string) => `Started the release of ${key} in ${environment}`,
} as const

/** A release on its flag's page. */
export const progressTexts = {
  heading: 'Release',
  states: {
    running: 'Running',
    waiting: 'Waiting',
    suspended: 'On hold',
    paused: 'Paused',
    stopped: 'Stopped',
    finished: 'Finished',
  },
  summaries: {
    running: (share: string) => `${share} of users have the feature.`,
    suspended: (share: string) => `The release continues at ${share} once the flag is served again.`,
    paused: (share: string) => `${share} of users keep the feature until you resume.`,
    stopped: (share: string) => `The release stopped at ${share}. Fix the cause, then resume.`,
    finished: (share: string) => `The release reached ${share} of users.`,
  },
  health: { bad: 'Harmful', warn: 'Watch closely', ok: 'No harm seen', '': 'No events yet' },
  unguarded: 'No guard',
  killSwitch: 'Kill switch',
  steps: 'Release steps',
  done: 'Done',
  current: 'Current',
  scheduled: (share: string, time: string) => `Next: ${share} on ${time}.`,
  rate: (event: string) => `${capitalize(event)} rate`,
  rateHint: 'Share of users with the event so far',
  groups: { served: 'with the feature', control: 'without' },
  of: (part: string, all: string) => `(${part} of ${all})`,
} as const

export const metricTexts = {
  condition: 'Stop if a Prometheus query crosses a limit (optional)',
  otherCondition: 'Also stop if',
  example: 'Such as checkout:error_ratio > 0.02',
  add: 'Add another query',
  checking: 'Checking the last hour…',
  lastHour: 'Last hour',
  now: (value: string) => `${value} now`,
  limit: (op: string, limit: number) => `Stop if ${op} ${limit}`,
  unknown: 'No metric data',
  withoutEvents: 'To rely on Prometheus alone, clear the guard event.',
} as const
