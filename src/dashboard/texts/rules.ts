import { operatorWords } from '../../authoring/description/operator-words.ts'
import { pluralize } from '../../authoring/description/words.ts'

/** Rules, conditions and differences as sentences. */
export const rulesTexts = {
  sentence: {
    blankRule: 'Enter a condition, or add a segment',
    blankTarget: 'Enter one or more user keys',
    if: 'If',
    and: 'and',
    andIf: 'and if',
    or: 'or',
    zone: (name: string) => (name === 'UTC' ? name : `${name.replace(/^.*\//, '').replaceAll('_', ' ')} time`),
    everyDay: 'every day',
    gives: 'serves',
    serve: 'serve',
    more: (count: number) => `and ${count} more`,
    operators: operatorWords,
  },

  window: {
    days: 'Days',
    dayNames: { mon: 'Mon', tue: 'Tue', wed: 'Wed', thu: 'Thu', fri: 'Fri', sat: 'Sat', sun: 'Sun' },
    from: 'From',
    to: 'To',
    timeZone: 'Time zone',
  },

  change: {
    showMore: (lines: number) => `Show more (${pluralize(lines, 'line')})`,
  },
} as const
