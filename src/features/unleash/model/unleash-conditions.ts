import { unleashOperators } from '../../../evaluation/compile/vendors/unleash-operators.ts'
import type { Condition, UnleashOperator } from '../../../evaluation/model/model.ts'
import { never } from '../../../formats/join-conditions.ts'
import type { UnleashConstraint } from './unleash-document.ts'

/** Maps an attribute name of Unleash to ours. */
export function translateAttribute(contextName: string): string {
  return contextName === 'userId' ? 'targetingKey' : contextName
}

/**
 * Translates a constraint. A missing constraint, or one with an unknown operator, matches no context, inverted or not.
 */
export function translateConstraint(constraint: UnleashConstraint | null): Condition {
  const condition = constraint ? plainCondition(constraint) : undefined
  if (!condition) return never
  return constraint?.inverted ? { not: condition } : condition
}

function plainCondition({
  contextName,
  operator,
  values,
  value,
  caseInsensitive,
}: UnleashConstraint): Condition | undefined {
  const attribute = translateAttribute(contextName)
  const texts = values ?? []
  if (operator === 'IN') return equals(attribute, trimmed(texts))
  if (operator === 'NOT_IN') return { not: equals(attribute, trimmed(texts)) }
  const op = `unleash:${operator}`
  if (!isUnleashOperator(op)) return undefined
  // Dates are always compared with the current time, regardless of the name.
  return {
    attribute: op.startsWith('unleash:DATE_') ? 'currentTime' : attribute,
    op,
    values: takesSeveral.has(op) ? texts : value === undefined || value === null ? [] : [value],
    ...(caseInsensitive ? { caseInsensitive } : {}),
  }
}

const takesSeveral: ReadonlySet<UnleashOperator> = new Set([
  'unleash:STR_STARTS_WITH',
  'unleash:STR_ENDS_WITH',
  'unleash:STR_CONTAINS',
  'unleash:IN_CIDR',
])

function isUnleashOperator(op: string): op is UnleashOperator {
  return Object.hasOwn(unleashOperators, op)
}

/** Trims values and drops empty ones, as Unleash does. */
function trimmed(values: readonly string[]): string[] {
  return values.filter((value) => value !== '').map((value) => value.trim())
}

/**
 * Matches an attribute that equals one of the texts, or a number or boolean with that text, because Unleash reads every
 * attribute as text.
 */
export function equals(attribute: string, texts: readonly string[]): Condition {
  return texts.length === 0 ? never : { attribute, op: 'unleash:IN', values: [...texts] }
}
