import { counted } from '../../../authoring/description/words.ts'

/** The guards of a rollout. */
export const guardTexts = {
  heading: 'Guards',
  text: 'Stop the rollout when a metric gets worse',
  add: 'Add guard',
  remove: (event: string) => `Remove the guard for ${event}`,
  event: 'Event',
  optionalEvent: 'Guard event (optional)',
  when: 'Stop if the event is',
  frequency: { down: 'more frequent', up: 'less frequent' },
  tolerance: 'By more than (%)',
  action: 'Action',
  actions: { off: 'Turn off the flag', pause: 'Pause the rollout' },
  waits: 'The flag is off. The guard starts to count again when you turn it on.',
  saved: (key: string) => `Guards of ${key} saved`,
} as const

/** The dialog that starts a release. */
export const releaseTexts = {
  release: 'Release…',
  resume: 'Resume…',
  heading: (key: string) => `Release ${key}`,
  variation: 'Variation to release',
  steps: 'Steps (%)',
  noSteps: 'Enter percentages from 0 to 100, such as 0.5, 25, 100.',
  every: 'Time between steps',
  minUsers: 'Each step also waits for',
  users: (count: number) => (count === 0 ? 'Nothing else' : `${counted(count, 'user')} with the feature`),
  plan: 'Plan',
  start: 'Start release',
  started: (key: string, environment: string) => `Started the release of ${key} in ${environment}`,
} as const
