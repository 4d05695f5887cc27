import { capitalized, counted, listed } from '../../../authoring/description/words.ts'

/** Experiments and their results. */
export const experimentTexts = {
  subjects: (count: number) => counted(count, 'user'),
  results: (metric: string, best: string, other: string) => `${metric}: ${best}, ${other}`,
  metrics: {
    conversion: (event: string) => `${capitalized(event)} rate`,
    value: (event: string) => `${capitalized(event)} value per user`,
    count: (event: string) => `${capitalized(event)} count per user`,
  },
  resultWith: (result: string, variation: string) => `${result} with ${variation}`,
  difference: (difference: string, low: string, high: string) =>
    `Difference: ${difference} (between ${low} and ${high}).`,
  differenceHead: 'Difference',
  points: 'points',
  wait: 'Wait for a full week, because people behave differently on different days.',
  serve: (variation: string) => `Give everyone “${variation}”`,
  serveText: (variation: string, environment: string) =>
    `All users in ${environment} without a matching rule will get the variation ${variation}.`,
  served: (variation: string, environment: string) => `Everyone in ${environment} has the variation ${variation}`,
  since: 'the first one',
  anyTime: 'You can check the results at any time without affecting their validity.',
  mismatch: 'Sample ratio mismatch: the variations have unexpected numbers of users. Do not rely on these results.',
  people: 'Users',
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
  started: (key: string) => `Saved the experiment on ${key}`,
  edit: 'Edit experiment',
  save: 'Save experiment',
  end: 'End experiment',
  endEverywhere: 'End in all environments',
  alsoEnds: (names: readonly string[]) =>
    `All environments share this experiment, so it also ends in ${listed(names)}.`,
  alsoRestarts: (names: readonly string[]) =>
    `All environments share this experiment. Changing it also restarts it in ${listed(names)}.`,
  ended: (key: string) => `Ended the experiment on ${key}`,
  sendHeading: 'Report the event in your code',
} as const
