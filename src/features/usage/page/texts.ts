import { pluralize } from '../../../authoring/description/words.ts'
import { texts } from '../../../dashboard/texts.ts'

/** The evaluations of one flag. */
export const usageTexts = {
  ...texts.usage,
  span: (hours: number) => (hours === 24 ? '24 h' : `${hours / 24} days`),
  last: 'the latest',
  lastMinute: 'in the last minute',
  answers: 'Variations served',
  askedBy: 'Used by',
  byHour: 'Evaluations by hour',
  byDay: 'Evaluations by day',
  total: 'total',
  emptyHeading: (environment: string) => `No evaluations in ${environment}`,
  emptyText:
    'Evaluations from SDKs and other nodes can take a minute or more to appear. Some third-party SDKs do not report all of theirs.',
} as const

/** The screen of stale flags. */
export const staleTexts = {
  title: 'Stale flags',
  reasons: texts.staleReasons,
  count: (count: number) => (count === 0 ? '' : `${pluralize(count, 'candidate')} for removal`),
  filter: 'Filter by key',
  shown: (shown: number, of: number) => `${shown.toLocaleString('en')} of ${pluralize(of, 'candidate')}`,
  days: (days: number) => `${days} days`,
  why: 'Reason',
  unobserved: 'Needs 7 days without use',
  finished: 'Release finished',
  lastAsked: 'Last evaluated',
  notSince: (time: string) => `None counted since ${time}`,
  remove: (key: string) => `Delete ${key}`,
  blockedBy: 'Blocked by',
  nothing: '–',
  askedBy: (clients: string) => `used by ${clients}`,
  young: 'Not enough data',
  youngText: (days: number, ago: string) => `Data collection started ${ago}. Results appear after ${days} days.`,
  emptyHeading: 'No stale flags',
  emptyText: (days: number) => `All flags were evaluated in the last ${days} days and serve several variations.`,
} as const
