import { counted } from '../../../dashboard/texts/words.ts'

/** Experiments and their results. */
export const experimentTexts = {
  subjects: (count: number) => counted(count, 'participant'),
  better: (best: string, result: string, other: string) => `${best} is better: ${result}, instead of ${other}`,
  difference: (difference: string, low: string, high: string) =>
    `Difference: ${difference}, between ${low} and ${high}.`,
  differenceHead: 'Difference',
  points: 'points',
  wait: 'Wait for a full week, because behavior depends on the day.',
  serve: (variation: string) => `Serve ${variation} to everyone`,
  serveNow: (variation: string) => `Serve ${variation}`,
  serveText: (variation: string, environment: string) =>
    `All users in ${environment} without a matching rule get ${variation}.`,
  served: (variation: string, environment: string) => `Everyone in ${environment} gets ${variation}`,
  since: 'first seen',
  anyTime: 'You can check the results at any time without affecting their validity.',
  mismatch:
    'Sample ratio mismatch: the variations have unexpected numbers of participants. Do not rely on these results.',
  people: 'Participants',
  kinds: { conversion: 'Conversion rate', value: 'Average value', count: 'Average count' },
  against: (control: string) => `Compared with ${control}`,
  between: (low: string, high: string) => `between ${low} and ${high}`,
  tooFew: 'Not enough data',
  emptyHeading: 'Measure the effect of this flag',
  event: 'Event',
  exampleEvent: 'purchase',
  metric: 'Metric',
  goal: 'Goal',
  goals: { up: 'Higher is better', down: 'Lower is better' },
  control: 'Compare with',
  addMetric: 'Add metric',
  removeMetric: (event: string) => `Remove metric ${event}`,
  needsRollout: (environment: string) =>
    `An experiment needs a percentage rollout. This flag has none in ${environment}.`,
  start: 'Start experiment',
  started: (key: string) => `Experiment of ${key} saved`,
  edit: 'Edit experiment',
  save: 'Save experiment',
  end: 'End experiment',
  ended: (key: string) => `Experiment of ${key} ended`,
  sendHeading: 'Report the event in your code',
} as const

/** The guards of a rollout. */
export const guardTexts = {
  heading: 'Guards',
  text: 'Stop the rollout when a metric gets worse',
  add: 'Add guard',
  remove: (event: string) => `Remove the guard for ${event}`,
  when: 'The event is',
  frequency: { down: 'more frequent', up: 'less frequent' },
  action: 'Action',
  actions: { pause: 'Pause the rollout', off: 'Turn off the flag' },
  rule: (action: string, event: string, better: 'up' | 'down', against: string) =>
    `${action} if ${event} is ${better === 'down' ? 'more' : 'less'} frequent than with ${against}`,
  worse: (event: string, variation: string, against: string) => `${event}: ${variation} compared with ${against}`,
  fired: 'Triggered',
  noEvents: (event: string) => `No ${event} event received yet`,
  harmless: (users: string) => `No regression after ${users} users`,
  partly: (percent: number) => `${percent}% of the required evidence`,
  saved: (key: string) => `Guards of ${key} saved`,
} as const
