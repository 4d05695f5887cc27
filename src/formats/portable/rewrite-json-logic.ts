import { isObject } from '../../base/is-object.ts'
import { createCompilation, permissiveResolver } from '../../evaluation/compile/compilation.ts'
import { requireLibrary } from '../../evaluation/compile/libraries.ts'
import { parseLenientVersion } from '../../evaluation/compile/vendors/flagd-operators.ts'
import type { Condition, Json, Operator } from '../../evaluation/model/model.ts'
import { always, never } from '../join-conditions.ts'
import { readVarAttribute } from '../json-logic/read-var-attribute.ts'
import {
  type Attribute,
  and,
  createConditionBuilders,
  exactly,
  negate,
  not,
  or,
  type Rewrite,
  unknown,
} from './rewrite.ts'

/** Returns the operator and operands of an expression. The operator is empty for a constant. */
export function parseOperation(expression: Json | undefined): [string, Json[]] {
  const [only, other] = isObject(expression) ? Object.entries(expression) : []
  if (!only || other) return ['', []]
  const [operator, operands] = only
  return [
    operator,
    Array.isArray(operands) ? operands : ['var', 'missing', '!', '!!'].includes(operator) ? [operands as Json] : [],
  ]
}

/** Rewrites whether an expression is truthy, if it only compares attributes with constants. */
export function rewriteJsonLogic(expression: Json): Rewrite {
  const [operator, operands] = parseOperation(expression)
  const [first = null, second = null, third = null] = operands
  if (typeof expression === 'boolean') return exactly(expression ? always : never)
  if ((operator === 'and' || operator === 'or') && operands.length > 0)
    return combine(operator === 'and' ? and : or, operands.map(rewriteJsonLogic))
  if (operator === '!' && operands.length === 1) return negate(rewriteJsonLogic(first))
  if (operator === '!!' && operands.length === 1) return rewriteJsonLogic(first)
  if ((operator === '!=' || operator === '!==') && operands.length === 2)
    return negate(rewriteJsonLogic({ [operator.replace('!', '=')]: operands }))
  if (operator === 'var') return onVariable(expression, expression, isTruthy)
  if (operator === 'missing') return combine(or, operands.map(isAbsent))
  if (operator === 'missing_some' && Array.isArray(second) && second.length > 0) {
    if (first === 1) return combine(and, second.map(isAbsent))
    if (first === second.length) return combine(or, second.map(isAbsent))
  }
  if (operands.length === 2) {
    const isSwapped = parseOperation(second)[0] === 'var'
    const [variable, value] = isSwapped ? [second, first] : [first, second]
    if (!isConstant(value)) return unknown
    if (operator === '==' && value === null)
      return onVariable(expression, variable, (actual) => equalsNull(actual, isSwapped))
    return onVariable(expression, variable, (actual) =>
      comparison(actual, isSwapped ? swapped.get(operator) : operator, value),
    )
  }
  if (operands.length !== 3 || typeof third === 'object') return unknown
  if (operator === 'sem_ver') return onVariable(expression, first, (actual) => version(actual, second, third))
  const isRange = orders.has(operator) && typeof first === 'number' && typeof third === 'number'
  return isRange
    ? rewriteJsonLogic({ and: [{ [operator]: [first, second] }, { [operator]: [second, third] }] })
    : unknown
}

function combine(join: typeof and, parts: readonly Rewrite[]): Rewrite {
  return { known: and(...parts.map(({ known }) => known)), holds: join(...parts.map(({ holds }) => holds)) }
}

function isAbsent(path: Json): Rewrite {
  if (typeof path !== 'string') return unknown
  // Unlike `var`, `missing` also finds the methods of a string, number or list.
  const [, ...nested] = path.split('.')
  if (nested.some((step) => ['', 0, []].some((value) => step in Object(value)))) return unknown
  return onVariable({ missing: [path] }, { var: path }, () => exactly(never))
}

function isConstant(operand: Json): boolean {
  return [operand].flat().every((item) => item === null || typeof item !== 'object')
}

/** `compare` handles an attribute that is present, and must not match a missing one, for which the engine decides. */
function onVariable(expression: Json, variable: Json, compare: (actual: Attribute) => Rewrite): Rewrite {
  const [operator, [path, fallback = null]] = parseOperation(variable)
  if (operator !== 'var' || typeof path !== 'string' || !isConstant(fallback)) return unknown
  const steps = path.split('.')
  // JsonLogic also reads the items and length of lists and strings, and we read a numeric `targetingKey` as a string.
  if (!steps.every((step) => readVarAttribute({ var: step })) || /\.(\d|length\b|targetingKey)/.test(path))
    return unknown
  const actual = createConditionBuilders(steps.at(-1) as string)
  const present = compare(actual)
  const ifMissing = present.known === never ? undefined : resultsIfMissing(expression, steps)
  if (ifMissing === undefined) return unknown
  // A dotted name would also match an attribute of exactly that name.
  const within = (inner: Condition) =>
    steps
      .slice(0, -1)
      .reduceRight(
        (part, some) => (part === never ? never : and(createConditionBuilders(some).is('object'), { some, if: part })),
        inner,
      )
  const withinOrMissing = (inner: Condition) => not(within(not(or(inner, actual.isMissing))))
  const unlessNull = (ifMissing.absent ? withinOrMissing : within)(present.holds)
  const known = withinOrMissing(present.known)
  // Clients drop a `targetingKey` of null.
  if (ifMissing.null === ifMissing.absent || path === 'targetingKey') return { known, holds: unlessNull }
  // The default of a `var` does not apply to null, which our operators cannot tell from an absent attribute. Clients
  // that do not know `nullAt` ask a node.
  const nullTest = { nullAt: steps, jsonLogic: { '===': [{ var: [path, true] }, null] } }
  const isNull = and(within(actual.isMissing), nullTest)
  return { known, holds: ifMissing.null ? or(unlessNull, isNull) : and(unlessNull, not(isNull)) }
}

/** Returns undefined if the expression fails. */
function resultsIfMissing(expression: Json, steps: readonly string[]): Record<'absent' | 'null', boolean> | undefined {
  try {
    const { holds } = requireLibrary('jsonLogic').compile(expression, '', createCompilation(permissiveResolver))
    const withNull = steps.reduceRight<Record<string, Json> | null>((inner, step) => ({ [step]: inner }), null)
    return { absent: holds({}, 0), null: holds(withNull ?? {}, 0) }
  } catch {
    return undefined
  }
}

function isTruthy(actual: Attribute): Rewrite {
  // `!` negates a list's first item.
  return { known: not(actual.is('array', 'object')), holds: not(or(actual.isMissing, actual.isOneOf(['', 0, false]))) }
}

/** JsonLogic reads null as 0. With null on the left, it also converts a list such as `[]` to a number. */
function equalsNull(actual: Attribute, isNullFirst: boolean): Rewrite {
  return { known: isNullFirst ? not(actual.is('array', 'object')) : always, holds: actual.isOneOf([0, false]) }
}

const swapped = new Map(
  Object.entries({ '==': '==', '===': '===', '<': '>', '<=': '>=', '>': '<', '>=': '<=', in: 'has' }),
)

type Order = readonly [number: Operator, text: Operator, version: Operator, signs: readonly number[]]
const orders = new Map<unknown, Order>([
  ['==', ['between', 'eq', 'semverEq', [0]]],
  ['<', ['lt', 'textLt', 'semverLt', [-1]]],
  ['<=', ['lte', 'textLte', 'semverLte', [-1, 0]]],
  ['>', ['gt', 'textGt', 'semverGt', [1]]],
  ['>=', ['gte', 'textGte', 'semverGte', [0, 1]]],
])

function comparison(actual: Attribute, operator: string | undefined, value: Json): Rewrite {
  if (Array.isArray(value)) return operator === 'in' ? exactly(actual.isOneOf(value)) : unknown
  if (operator === '===') return exactly(actual.isOneOf([value]))
  const order = orders.get(operator)
  if (order && value !== null) return looseComparison(actual, order, value)
  if (typeof value !== 'string') return unknown
  if (operator === 'starts_with') return exactly(actual.text('startsWith', [value]))
  if (operator === 'ends_with') return exactly(actual.text('endsWith', [value]))
  return operator === 'has' ? exactly(or(actual.text('contains', [value]), actual.test('in', [value]))) : unknown
}

/** JsonLogic compares two strings as strings, and anything else as numbers. */
function looseComparison(actual: Attribute, [numberOp, textOp, , signs]: Order, value: Json): Rewrite {
  const number = Number(value)
  if (Math.abs(number) === Number.POSITIVE_INFINITY) return unknown
  const asNumber = Number.isNaN(number)
    ? never
    : actual.test(numberOp, numberOp === 'between' ? [number, number] : [number])
  const matching = (...values: Json[]) =>
    actual.isOneOf(values.filter((one) => signs.includes(Math.sign(Number(one) - number))))
  if (typeof value === 'string')
    return exactly(or(actual.text(textOp, [value]), and(actual.is('number'), asNumber), matching(false, true)))
  const holds = or(and(actual.is('number', 'string'), asNumber), matching(false, true, ''))
  return { known: not(actual.isUnusualNumber), holds }
}

function version(actual: Attribute, operator: Json, value: Json): Rewrite {
  const wanted = parseLenientVersion(value)
  if (!wanted || operator === '==') return unknown
  const { major, minor } = wanted
  const between = (low: string, high: string) =>
    and(actual.test('semverGte', [`${low}.0-0`]), actual.test('semverLt', [`${high}.0-0`]))
  // flagd reads the number 2 as 2.0.0.
  const known = or(actual.isVersion, and(actual.isNeverVersion, not(actual.is('number'))))
  if (operator === '^') return { known, holds: between(`${major}.0`, `${major + 1}.0`) }
  if (operator === '~') return { known, holds: between(`${major}.${minor}`, `${major}.${minor + 1}`) }
  const op = operator === '!=' ? 'semverNeq' : orders.get(operator === '=' ? '==' : operator)?.[2]
  return op ? { known, holds: and(actual.isVersion, actual.test(op, [wanted.version])) } : unknown
}
