import { toInstant, toNumber } from '../../evaluation/compile/conditions/operands.ts'
import { requireLibrary } from '../../evaluation/compile/libraries.ts'
import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import type { Json } from '../../evaluation/model/model.ts'
import { parseRelativeTime } from '../../evaluation/model/relative-time.ts'
import { parseLooseDate } from '../../evaluation/model/values/loose-date.ts'
import { type Comparison, type PlainOperator, toPlainOperator } from './plain-operator.ts'

/** Operators that read an attribute in the same way. */
export interface Family {
  readonly operators: readonly PlainOperator[]
  /** Gets all comparisons of one attribute, because a value that another one mentions is a boundary too. */
  suggest(comparisons: readonly Comparison[], atMs: number): Iterable<Json>
  /** True if the suggestions reach every combination of outcomes that these operators allow. */
  readonly isExhaustive?: boolean
  /** True if the operators are made for lists or objects. */
  readonly readsLists?: boolean
}

/** These only tell the values that they mention from all others, so they combine with any other family. */
export const equality: Family = {
  operators: ['eq', 'neq', 'in', 'notIn', 'exists', 'notExists'],
  // Some vendors treat other numbers and booleans differently from other text.
  suggest: (comparisons) => [
    ...suggestNumbers(listValues(comparisons).slice(0, 20)),
    ...listValues(comparisons).flatMap((value) => (typeof value === 'boolean' ? [!value, 0, 1] : [])),
  ],
  isExhaustive: true,
}

export const membership: Family = {
  operators: ['arrayContainsAny', 'arrayContainsAll'],
  suggest: (comparisons) => comparisons.map(({ values = [] }) => [...values]),
  isExhaustive: true,
  readsLists: true,
}

const families: readonly Family[] = [
  equality,
  membership,
  {
    operators: ['lt', 'lte', 'gt', 'gte', 'between'],
    suggest: (comparisons) => suggestNumbers(listValues(comparisons)),
    isExhaustive: true,
  },
  { operators: ['before', 'after'], suggest: suggestTimes, isExhaustive: true },
  {
    operators: ['semverEq', 'semverNeq', 'semverLt', 'semverLte', 'semverGt', 'semverGte', 'semverRange'],
    suggest: suggestVersions,
    isExhaustive: true,
  },
  { operators: ['cidr', 'notCidr'], suggest: suggestAddresses, isExhaustive: true },
  { operators: ['startsWith', 'endsWith', 'contains', 'notContains'], suggest: suggestTexts, isExhaustive: true },
  {
    operators: ['textLt', 'textLte', 'textGt', 'textGte'],
    suggest: (comparisons) => [...listValues(comparisons).flatMap((text) => [text, `${text}\0`]), '\0', ''],
    isExhaustive: true,
  },
  { operators: ['matches'], suggest: (comparisons) => listValues(comparisons, 'matches').flatMap(guessMatches) },
  {
    operators: ['modulo'],
    suggest: (comparisons) => [...listValues(comparisons), ...Array.from({ length: 100 }, (_, number) => number)],
  },
  { operators: ['sizeEq', 'sizeGt', 'sizeLt'], suggest: suggestSizes, isExhaustive: true, readsLists: true },
  {
    operators: ['eqJson', 'typeIs'],
    suggest: (comparisons) => [...listValues(comparisons, 'eqJson'), 0, true, [], {}],
    readsLists: true,
  },
]

/** An operator from a newer node has no family. */
export function findFamily(comparison: Comparison): Family | undefined {
  const operator = toPlainOperator(comparison)
  return families.find(({ operators }) => operators.includes(operator))
}

/** Yields the values on and next to every boundary that these comparisons of one attribute draw. */
export function* suggestValues(comparisons: readonly Comparison[], atMs: number): Generator<Json> {
  for (const family of new Set(comparisons.map(findFamily))) yield* family?.suggest(comparisons, atMs) ?? []
}

/** Returns the distinct values of all comparisons, or of those with these operators. */
export function listValues(comparisons: readonly Comparison[], ...operators: readonly PlainOperator[]): Json[] {
  const selected = comparisons.filter((one) => operators.length === 0 || operators.includes(toPlainOperator(one)))
  return [...new Set(selected.flatMap(({ values = [] }) => values))]
}

function suggestNumbers(values: readonly Json[]): readonly number[] {
  const numbers = values.flatMap((value) => toNumber(value) ?? [])
  // Adding 1 does not change a very large number.
  const near = numbers.flatMap((one) => [one, one + 1, one - 1, ...(one + 1 === one ? [one * 1.01, one / 1.01] : [])])
  const sorted = near.toSorted((a, b) => a - b)
  return [...near, ...sorted.slice(1).map((one, index) => one / 2 + (sorted[index] as number) / 2)]
}

function suggestTimes(comparisons: readonly Comparison[], atMs: number): readonly string[] {
  return listValues(comparisons).flatMap((value) => {
    const offsetMs = parseRelativeTime(value)
    const ms = offsetMs === undefined ? (toInstant(value) ?? parseLooseDate(value)) : atMs + offsetMs
    return Number.isFinite(ms) ? [ms + 1, ms - 1, ms].map(formatInstant) : []
  })
}

/** `-0` is the lowest prerelease, and ranges such as `^1.2` end at the next minor or major version. */
function* suggestVersions(comparisons: readonly Comparison[]): Generator<string> {
  const mentioned = [...listValues(comparisons), '0'].join(' ').matchAll(/(\d+)(?:\.(\d+))?(?:\.(\d+))?(-[\w.-]+)?/g)
  for (const [, major = 0, minor = 0, patch = 0, prerelease] of mentioned) {
    const version = `${major}.${minor}.${patch}`
    const releases = [version, `${major}.${minor}.${+patch + 1}`, `${major}.${+minor + 1}.0`, `${+major + 1}.0.0`]
    yield* releases
    yield* releases.flatMap((release) => [`${release}-0`, `${release}+1`, `v${release}`])
    if (prerelease) yield* [version + prerelease, `${version}${prerelease}.0`]
  }
}

function* suggestAddresses(comparisons: readonly Comparison[]): Generator<string> {
  const { ipaddr } = requireLibrary('ipaddr')
  for (const value of listValues(comparisons)) {
    const [address = '', prefix] = String(value).trim().split('/')
    if (!ipaddr.isValid(address)) continue
    const bytes = ipaddr.parse(address).toByteArray()
    const hostBits = BigInt(Math.max(0, bytes.length * 8 - Number.parseInt(prefix ?? '128', 10)) || 0)
    const first = (bytes.reduce((sum, byte) => (sum << 8n) + BigInt(byte), 0n) >> hostBits) << hostBits
    for (const number of [first, first - 1n, first + (1n << hostBits)]) {
      const lowestFirst = bytes.map((_, index) => Number((number >> BigInt(index * 8)) & 255n))
      yield ipaddr.fromByteArray(lowestFirst.reverse()).toString()
    }
  }
}

/** Combines every prefix and suffix with every set of substrings. No condition is likely to mention `~`. */
function* suggestTexts(comparisons: readonly Comparison[]): Generator<string> {
  const listTexts = (...operators: PlainOperator[]) =>
    listValues(comparisons, ...operators).flatMap((text) => [...new Set([String(text), String(text).trim()])])
  const [starts, ends] = [listTexts('startsWith'), listTexts('endsWith')]
  for (const middle of listSubsets(listTexts('contains', 'notContains')))
    for (const start of ['', ...starts])
      for (const end of ['', ...ends]) for (const filler of ['x', '~']) yield [start, ...middle, end].join(filler)
}

/** Simplifies a regular expression to texts that probably match it. The caller finds out whether they do. */
function guessMatches(pattern: Json): readonly string[] {
  const classes: Readonly<Record<string, string>> = { d: '1', w: 'a', s: ' ', b: '' }
  return String(pattern)
    .replace(/\(\?[a-z]{1,8}\)/g, '')
    .replace(/\[\^[^\]]{0,200}\]/g, 'x')
    .replace(/\[(\\?.)[^[\]]{0,200}\]/g, '$1')
    .replace(/(\\?.)\{(\d\d?)[,\d]{0,8}\}/g, (_, item: string, count: string) => item.repeat(Number(count)))
    .replace(/\((?:\?:)?([^()|]{0,200})(?:\|[^()]{0,1000})?\)/g, '$1')
    .replace(/\\(.)|[$^*+?]/g, (_, escaped = '') => classes[escaped] ?? escaped)
    .split('|')
}

function suggestSizes(comparisons: readonly Comparison[]): readonly Json[] {
  const sizes = suggestNumbers(listValues(comparisons)).filter((size) => Number.isInteger(size) && size >= 0)
  return sizes.map((size) => Array.from({ length: Math.min(size, listItemsMax) }, (_, index) => index))
}

/** No real context has a longer list. */
const listItemsMax = 10_000

/** Yields all subsets, smallest first. */
export function* listSubsets<Item>(items: readonly Item[]): Generator<Item[]> {
  function* choose(size: number, start: number): Generator<Item[]> {
    if (size === 0) return yield []
    for (let index = start; index <= items.length - size; index++)
      for (const rest of choose(size - 1, index + 1)) yield [items[index] as Item, ...rest]
  }
  for (let size = 0; size <= items.length; size++) yield* choose(size, 0)
}
