import { toNumber } from '../../evaluation/compile/conditions/operands.ts'
import { requireLibrary } from '../../evaluation/compile/libraries.ts'
import { foldCase } from '../../evaluation/compile/vendors/goff-operators.ts'
import { toInstant, toVersion } from '../../evaluation/compile/vendors/launchdarkly-operators.ts'
import { compilePattern, trimValues } from '../../evaluation/compile/vendors/unleash-operators.ts'
import type { Condition, Json, Operator } from '../../evaluation/model/model.ts'
import { never } from '../join-conditions.ts'
import { type Attribute, and, createConditionBuilders, exactly, not, or, type Rewrite, unknown } from './rewrite.ts'

type Rewriter = (actual: Attribute, values: readonly Json[], caseInsensitive?: boolean) => Rewrite

/** Returns `unknown` for our own operators, and for Unleash's dates and networks. */
export function rewriteOperator({
  attribute,
  op,
  values = [],
  caseInsensitive,
}: Extract<Condition, { op: Operator }>): Rewrite {
  return rewriters[op]?.(createConditionBuilders(attribute), values, caseInsensitive) ?? unknown
}

const rewriters: Partial<Record<Operator, Rewriter>> = {
  'flagd:in': (actual, values) => exactly(actual.isOneOf(values)),
  'flagd:starts_with': (actual, values) => exactly(actual.text('startsWith', values)),
  'flagd:ends_with': (actual, values) => exactly(actual.text('endsWith', values)),
  'goff:in': (actual, values) => exactly(actual.isOneOf(values)),
  'goff:eq': (actual, [value = null]) => exactly(goffEquals(actual, value)),
  'goff:ne': (actual, [value = null]) => exactly(and(actual.is(typeof value), not(goffEquals(actual, value)))),
  'goff:co': (actual, [value]) => exactly(goffText(actual, 'contains', String(value))),
  'goff:sw': (actual, [value]) => exactly(goffText(actual, 'startsWith', String(value), '^')),
  'goff:ew': (actual, [value]) => exactly(goffText(actual, 'endsWith', String(value), '', '$')),
  'goff:gt': goffOrder('textGt', (actual, value) => not(truncatesToAtMost(actual, value))),
  'goff:ge': goffOrder('textGte', truncatesToAtLeast),
  'goff:lt': goffOrder('textLt', (actual, value) => not(truncatesToAtLeast(actual, value))),
  'goff:le': goffOrder('textLte', truncatesToAtMost),
  'unleash:IN'(actual, values) {
    const spelledAs = (text: string) => [text, toNumber(text) ?? true, false].filter((value) => String(value) === text)
    return { known: not(actual.is('array', 'object')), holds: actual.isOneOf(values.map(String).flatMap(spelledAs)) }
  },
  'unleash:STR_STARTS_WITH': unleashText('startsWith'),
  'unleash:STR_ENDS_WITH': unleashText('endsWith'),
  'unleash:STR_CONTAINS': unleashText('contains'),
  'unleash:REGEX': unleashText('matches', ([source]) =>
    typeof source === 'string' && compilePattern(source, false) ? [source] : [],
  ),
  'unleash:NUM_EQ': unleashNumber(['gte', 'lte'], (wanted) => wanted === 0),
  'unleash:NUM_GT': unleashNumber(['gt'], (wanted) => wanted < 0),
  'unleash:NUM_GTE': unleashNumber(['gte'], (wanted) => wanted <= 0),
  'unleash:NUM_LT': unleashNumber(['lt'], (wanted) => wanted > 0),
  'unleash:NUM_LTE': unleashNumber(['lte'], (wanted) => wanted >= 0),
  'unleash:SEMVER_EQ': unleashVersion('semverEq'),
  'unleash:SEMVER_GT': unleashVersion('semverGt'),
  'unleash:SEMVER_GTE': unleashVersion('semverGte'),
  'unleash:SEMVER_LT': unleashVersion('semverLt'),
  'unleash:SEMVER_LTE': unleashVersion('semverLte'),
  'launchdarkly:in': (actual, values) =>
    values.every((value) => typeof value === 'string')
      ? exactly(actual.test('in', values))
      : { known: not(actual.is('array')), holds: actual.isOneOf(values) },
  'launchdarkly:lessThan': launchDarklyNumber('lt'),
  'launchdarkly:lessThanOrEqual': launchDarklyNumber('lte'),
  'launchdarkly:greaterThan': launchDarklyNumber('gt'),
  'launchdarkly:greaterThanOrEqual': launchDarklyNumber('gte'),
  'launchdarkly:before': launchDarklyInstant('before'),
  'launchdarkly:after': launchDarklyInstant('after'),
  'launchdarkly:semVerEqual': launchDarklyVersion('semverEq'),
  'launchdarkly:semVerLessThan': launchDarklyVersion('semverLt'),
  'launchdarkly:semVerGreaterThan': launchDarklyVersion('semverGt'),
}

function goffEquals(actual: Attribute, value: Json): Condition {
  if (typeof value === 'string') return goffText(actual, 'eq', value, '^', '$')
  if (typeof value !== 'number') return actual.isOneOf([value])
  return and(actual.is('number'), truncatesToAtLeast(actual, value), truncatesToAtMost(actual, value))
}

/** The only letters that Go lowercases differently than our operators do. */
const irregularCapitals = ['İ', 'Σ']
let capitalsByLetter: ReadonlyMap<string, string[]> | undefined

/** Strings with an irregular capital are matched by a pattern that lists each letter's capitals. */
function goffText(actual: Attribute, op: Operator, value: string, start = '', end = ''): Condition {
  const folded = foldCase(value)
  const usual = actual.text(op, [folded], true)
  if (!/[iσς]|\u0307/.test(folded)) return usual
  // Only Unicode's first two planes have capitals.
  capitalsByLetter ??= Map.groupBy(
    Array.from({ length: 0x20000 }, (_, code) => String.fromCodePoint(code)).filter((one) => /\p{CWL}/u.test(one)),
    foldCase,
  )
  const classes = [...folded].map((letter) => {
    const capitals = capitalsByLetter?.get(letter)
    return capitals ? `[${letter}${capitals.join('')}]` : `\\x{${letter.codePointAt(0)?.toString(16)}}`
  })
  const isIrregular = actual.test('contains', irregularCapitals)
  return or(and(usual, not(isIrregular)), and(isIrregular, actual.text('matches', [start + classes.join('') + end])))
}

function goffOrder(op: Operator, ofNumber: (actual: Attribute, value: number) => Condition): Rewriter {
  return (actual, [value]) =>
    typeof value === 'number'
      ? exactly(and(actual.is('number'), ofNumber(actual, value)))
      : {
          known: not(actual.test('contains', irregularCapitals)),
          holds: actual.text(op, [foldCase(String(value))], true),
        }
}

function truncatesToAtLeast(actual: Attribute, value: number): Condition {
  return value > 0 || !Number.isSafeInteger(value) ? actual.test('gte', [value]) : actual.test('gt', [value - 1])
}

function truncatesToAtMost(actual: Attribute, value: number): Condition {
  return value < 0 || !Number.isSafeInteger(value) ? actual.test('lte', [value]) : actual.test('lt', [value + 1])
}

function unleashText(op: Operator, read = trimValues): Rewriter {
  return (actual, values, caseInsensitive) => ({
    known: or(actual.is('string'), actual.isMissing),
    holds: actual.test(op, read(values), caseInsensitive),
  })
}

/** Unleash reads "" as 0. */
function unleashNumber(ops: readonly Operator[], matchesZero: (wanted: number) => boolean): Rewriter {
  return (actual, [value]) => {
    const wanted = Number(value)
    if (!Number.isFinite(wanted)) return unknown
    const asEmpty = matchesZero(wanted) ? actual.test('eq', ['']) : never
    return {
      known: not(or(actual.is('array', 'object'), actual.isUnusualNumber)),
      holds: or(and(...ops.map((op) => actual.test(op, [wanted]))), asEmpty),
    }
  }
}

function unleashVersion(op: Operator): Rewriter {
  return (actual, [value]) => {
    const wanted = typeof value === 'string' && requireLibrary('semver').parse(value)
    const holds = wanted ? and(actual.test('matches', ['^\\d+\\.\\d+\\.']), actual.test(op, [wanted.version])) : never
    return { known: or(actual.isVersion, actual.isNeverVersion), holds }
  }
}

function launchDarklyNumber(op: Operator): Rewriter {
  return (actual, values) => {
    const wanted = values.filter((value) => typeof value === 'number')
    return { known: not(actual.is('array')), holds: and(actual.is('number'), actual.test(op, wanted)) }
  }
}

function launchDarklyInstant(op: Operator): Rewriter {
  return (actual, values) => {
    const wanted = values.flatMap((value) => toInstant(value) ?? [])
    // LaunchDarkly rejects lowercase letters, leap seconds and dates without a time.
    const isInstant = and(actual.text('matches', ['T..:..:[0-5][^z]*$']), actual.test('after', [-1e15]))
    return { known: or(not(actual.is('string', 'array')), isInstant), holds: actual.test(op, wanted) }
  }
}

function launchDarklyVersion(op: Operator): Rewriter {
  return (actual, values) => {
    const wanted = values.flatMap((value) => toVersion(value)?.version ?? [])
    return {
      known: or(actual.isVersion, actual.isNeverVersion),
      holds: and(not(actual.test('startsWith', ['v'])), actual.test(op, wanted)),
    }
  }
}
