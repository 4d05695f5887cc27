import { parseItems } from '../../base/text/list-text.ts'
import { UsageError } from '../../config/option-parser.ts'
import { operatorNames } from '../../evaluation/model/operator-names.ts'
import { areSimilar } from '../../evaluation/model/values/similar-names.ts'
import { explainAmbiguousComma, listComparedValues, parseValues } from '../../evaluation/model/values/typed-values.ts'
import { findLongNumber, parseDefinition } from '../../evaluation/model/values/whole-numbers.ts'

/** Operators as other languages write them. */
const symbols = new Map([
  ['=', 'eq'],
  ['==', 'eq'],
  ['!=', 'neq'],
  ['<', 'lt'],
  ['<=', 'lte'],
  ['>', 'gt'],
  ['>=', 'gte'],
])

/** Operators as people call them. */
const words = new Map([
  ['is', 'eq'],
  ['equals', 'eq'],
  ['isnt', 'neq'],
  ['not', 'neq'],
  ['has', 'contains'],
  ['includes', 'contains'],
  ['like', 'contains'],
  ['regex', 'matches'],
  ['above', 'gt'],
  ['below', 'lt'],
])

/** The same for values such as `2.4.0`, which are versions and not numbers. */
const versionSymbols = new Map([
  ['<', 'semverLt'],
  ['<=', 'semverLte'],
  ['>', 'semverGt'],
  ['>=', 'semverGte'],
])

function isVersion(value: string | undefined): boolean {
  return value !== undefined && /^\s*v?\d+\.\d+\.\d+([-+][\w.+-]+)?\s*$/.test(value)
}

/**
 * Parses `country in DE,AT`, `segment KEY` or a JSON condition. Quoted values are strings, and so are all new values if
 * the flag's rules only compare that attribute with strings. Throws UsageError.
 */
export function parseCondition(text: string, rules: unknown): unknown {
  if (text.trimStart().startsWith('{')) return jsonCondition(text)
  const [, attribute, typed = '', list] = /^(\S+) +(\S+)(?: (.*))?$/s.exec(text.trim()) ?? []
  if (attribute === undefined) throw new UsageError(`Expected a quoted condition like "country in DE,AT", not ${text}.`)
  const op = (isVersion(list) ? versionSymbols.get(typed) : undefined) ?? parseOperator(typed) ?? typed
  const meant = words.get(typed.toLowerCase()) ?? operatorNames.find((name) => areSimilar(name, typed))
  if (attribute !== 'segment' && list !== undefined && parseOperator(typed) === undefined)
    throw new UsageError(
      `"${typed}" is not an operator.${meant ? ` Use ${meant}.` : ''} All operators: ${operatorNames.filter((name) => !name.includes(':')).join(', ')}.`,
    )
  const isOperator = (operatorNames as readonly string[]).includes(typed)
  if (list === undefined) return attribute === 'segment' && !isOperator ? { segment: typed } : { attribute, op }
  const values = parseValues(list, { op, known: listComparedValues(rules, attribute) })
  if (typeof values === 'string') throw new UsageError(`The value of ${attribute} ${op} ${values}, not ${list}.`)
  const hasTexts = values.some((value) => typeof value === 'string')
  if (op !== 'eqJson' && hasTexts && parseItems(list).some(({ separator }) => separator === ';'))
    throw new UsageError(
      `Separate values with commas, and quote those that contain a semicolon: ${attribute} ${op} "a;b",c.`,
    )
  return { attribute, op, values }
}

/** Warns about a valid condition that probably does not mean what the user intended. */
export function findConditionMistakes(text: string, rules: unknown): string[] {
  const [name = '', typed = '', ...values] = text.trim().split(/\s+/)
  const comparison = { op: parseOperator(typed) ?? typed, known: listComparedValues(rules, name) }
  const comma = explainAmbiguousComma(values.join(' '), comparison)
  const found = [...severalConditions(text), ...(comma === undefined ? [] : [`the value of ${name} ${typed} ${comma}`])]
  if (/^user(?:_?id)?$/i.test(name)) found.push(`${name} is an attribute. To match the user, use targetingKey`)
  if (name === 'segment' && values.length > 0)
    found.push(`segment is an attribute here. For the users of a segment, use "segment ${values.join(' ')}"`)
  return found
}

function parseOperator(typed: string): string | undefined {
  return symbols.get(typed) ?? operatorNames.find((name) => name.toLowerCase() === typed.toLowerCase())
}

const conjunctions = new Map([
  ['and', 'Quote each condition separately: --if "country in DE" "plan eq pro".'],
  ['or', 'Add a rule for each condition.'],
])

/** Returns a warning for `country in DE and plan eq pro`, whose end becomes a part of the value. */
function severalConditions(text: string): string[] {
  if (text.trimStart().startsWith('{')) return []
  const words = text
    .replaceAll(/"[^"]*"?/g, '""')
    .replaceAll('&&', 'and')
    .replaceAll('||', 'or')
    .split(/\s+/)
  const at = words.findIndex((word, index) => {
    const [attribute, operator = ''] = words.slice(index + 1)
    return conjunctions.has(word.toLowerCase()) && (attribute === 'segment' || parseOperator(operator) !== undefined)
  })
  const advice = conjunctions.get(words[at]?.toLowerCase() ?? '')
  return advice === undefined ? [] : [`${text} is one condition. ${advice}`]
}

function jsonCondition(text: string): unknown {
  let condition: unknown
  try {
    condition = parseDefinition(text)
  } catch (error) {
    throw new UsageError(`The condition ${text} is not JSON (${(error as Error).message}).`)
  }
  const issue = findLongNumber(condition)
  if (issue) throw new UsageError(`${issue.path} ${issue.message}.`)
  return condition
}
