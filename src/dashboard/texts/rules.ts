import { operatorWords } from '../../authoring/description/operator-words.ts'
import { counted } from '../../authoring/description/words.ts'

/** Rules, conditions and differences as sentences. */
export const rulesTexts = {
  sentence: {
    if: 'If',
    always: 'always',
    never: 'never',
    and: 'and',
    andIf: 'and if',
    or: 'or',
    not: 'not',
    some: 'one of',
    every: 'all of',
    inSegment: 'in segment',
    during: 'during',
    zone: (name: string) => (name === 'UTC' ? name : `${name.replace(/^.*\//, '').replaceAll('_', ' ')} time`),
    everyDay: 'every day',
    flag: 'flag',
    gives: 'serves',
    among: 'in the first',
    expression: 'expression',
    serve: 'serve',
    nothing: 'no value',
    user: 'user',
    more: (count: number) => `and ${count} more`,
    anyCase: 'in any case',
    splitBy: 'split by',
    covered: (share: string, subjects: string) => `for ${share} of ${subjects}`,
    steps: (count: number) => `with ${counted(count, 'scheduled step')}`,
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
    showMore: (lines: number) => `Show more (${counted(lines, 'line')})`,
  },
} as const
