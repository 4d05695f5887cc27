import { joinWithAnd, pluralize } from '../../authoring/description/words.ts'

/** The screen with all flags of a user. */
export const userTexts = {
  user: {
    question: 'What does a user get, and why?',
    compare: 'Compare with',
    hoursAgo: { 1: 'An hour ago', 24: 'A day ago', 168: 'A week ago' },
    otherTime: 'Another time…',
    time: 'Date and time',
    go: 'Show flags',
    count: (count: number, environment: string) => `${pluralize(count, 'flag')} in ${environment}`,
    changed: (count: number, to: string) =>
      count === 0 ? `No differences from ${to}` : `${count.toLocaleString('en')} different from ${to}`,
    segments: (names: readonly string[]) => `in ${names.length === 1 ? 'segment' : 'segments'} ${names.join(', ')}`,
    filter: 'Filter by flag',
    dependsOn: (names: readonly string[]) => `Depends on ${joinWithAnd(names)}`,
    without: (names: readonly string[], variation: string) =>
      `Without ${names.join(' or ')}, the answer would be ${variation}`,
    missing: (count: number) =>
      `${pluralize(count, 'answer')} ${count === 1 ? 'depends' : 'depend'} on attributes that your application sends. Enter the ones you know.`,
    update: 'Update answers',
    gets: 'Gets',
    why: 'Reason',
    explain: 'Explain',
    isNew: 'new flag',
    inFirst: (percent: number) => `In the first ${percent}%`,
    notInFirst: (percent: number) => `Not in the first ${percent}%`,
    between: (from: number, to: number) => `Between ${from}% and ${to}%`,
    reasons: {
      STATIC: 'Same for everyone',
      TARGETING_MATCH: 'Individual target',
      DEFAULT: 'No rule matches',
      DISABLED: 'Flag is off',
      ERROR: 'Evaluation error',
    },
    emptyHeading: 'What does this customer get?',
    emptyText: "Enter a customer's user key to see all of their flags and what has changed for them.",
  },
} as const
