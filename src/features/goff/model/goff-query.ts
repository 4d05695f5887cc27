import { conditionDepthMax, conditionsMax, segmentBytesMax } from '../../../base/limits.ts'
import { goffOperators } from '../../../evaluation/compile/vendors/goff-operators.ts'
import type { Condition, GoffOperator, Json, Operator } from '../../../evaluation/model/model.ts'
import { findLongNumber, parseDefinition } from '../../../evaluation/model/values/whole-numbers.ts'
import { always, never } from '../../../formats/join-conditions.ts'
import { translateExpression } from '../../../formats/json-logic/flagd-conditions.ts'
import { QueryError, type Token, tokenize } from './goff-tokens.ts'

/**
 * Translates a query of GO Feature Flag, in its own language or in JsonLogic. `and` and `or` have the same precedence,
 * from left to right. Throws QueryError.
 */
export function parseQuery(query: string): Condition {
  // Long lists become segments.
  if (query.length > segmentBytesMax)
    throw new QueryError(`is longer than ${segmentBytesMax} characters. Split its list into several rules`)
  const trimmed = query.trim()
  if (trimmed === '') return always
  if (trimmed.startsWith('{')) return translateExpression(strictly(parseExpression(trimmed)))
  const reader = new QueryReader(tokenize(trimmed))
  const condition = reader.query(1)
  reader.end()
  return condition
}

function parseExpression(text: string): Json {
  let expression: unknown
  try {
    expression = parseDefinition(text)
  } catch (error) {
    throw new QueryError(`begins like JsonLogic and is not JSON: ${(error as SyntaxError).message}`)
  }
  const long = findLongNumber(expression)
  if (long) throw new QueryError(`has a number that ${long.message}`)
  return expression as Json
}

/**
 * Replaces `==` between an attribute and a non-numeric text with `===`. Both are equivalent, but ours would fail for a
 * number.
 */
function strictly(expression: Json): Json {
  if (typeof expression !== 'object' || expression === null) return expression
  if (Array.isArray(expression)) return expression.map(strictly)
  const { '==': operands, ...others } = expression
  const texts = Array.isArray(operands) ? operands.filter((operand) => typeof operand === 'string') : []
  const isPlain = Object.keys(others).length === 0 && texts.length === 1 && Number.isNaN(Number(texts[0]))
  if (isPlain) return { '===': operands as Json }
  return Object.fromEntries(Object.entries(expression).map(([name, inner]) => [name, strictly(inner)]))
}

const operators: ReadonlyMap<string, GoffOperator> = new Map<string, GoffOperator>([
  ['eq', 'goff:eq'],
  ['==', 'goff:eq'],
  ['ne', 'goff:ne'],
  ['!=', 'goff:ne'],
  ['gt', 'goff:gt'],
  ['>', 'goff:gt'],
  ['lt', 'goff:lt'],
  ['<', 'goff:lt'],
  ['ge', 'goff:ge'],
  ['>=', 'goff:ge'],
  ['le', 'goff:le'],
  ['<=', 'goff:le'],
  ['co', 'goff:co'],
  ['sw', 'goff:sw'],
  ['ew', 'goff:ew'],
  ['in', 'goff:in'],
])
/** Words that cannot be attribute names. */
const reserved: ReadonlySet<string> = new Set([...operators.keys(), 'pr', 'not', 'and', 'or', 'true', 'false', 'null'])

class QueryReader {
  readonly #tokens: readonly Token[]
  #next = 0
  #comparisons = 0

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens
  }

  end(): void {
    const token = this.#tokens[this.#next]
    if (token) throw new QueryError(`has unexpected text at character ${token.at + 1}`)
  }

  query(depth: number): Condition {
    if (depth > conditionDepthMax) throw new QueryError(`nests deeper than ${conditionDepthMax} levels`)
    let condition = this.#operand(depth)
    let joined: { readonly word: 'and' | 'or'; readonly conditions: Condition[] } | undefined
    for (let word = this.#logical(); word !== undefined; word = this.#logical()) {
      if (joined?.word !== word) {
        joined = { word, conditions: [condition] }
        condition = word === 'and' ? { all: joined.conditions } : { any: joined.conditions }
      }
      joined.conditions.push(this.#operand(depth))
    }
    return condition
  }

  #logical(): 'and' | 'or' | undefined {
    const word = this.#tokens[this.#next]?.text.toLowerCase()
    if (word !== 'and' && word !== 'or') return undefined
    this.#next++
    return word
  }

  #operand(depth: number): Condition {
    const negated = this.#skipWord('not')
    if (this.#skip('(')) {
      const inner = this.query(depth + 1)
      if (!this.#skip(')')) throw this.#unexpected('a closing parenthesis')
      return negated ? { not: inner } : inner
    }
    if (negated) throw this.#unexpected('a parenthesis after "not"')
    return this.#comparison()
  }

  #comparison(): Condition {
    this.#comparisons++
    if (this.#comparisons > conditionsMax) throw new QueryError(`has more than ${conditionsMax} comparisons`)
    const token = this.#take('an attribute')
    if (token.kind !== 'word' || reserved.has(token.text.toLowerCase()))
      throw new QueryError(`needs an attribute name at character ${token.at + 1}`)
    const attribute = token.text === 'key' ? 'targetingKey' : token.text
    if (this.#skipWord('pr')) return alwaysThere(attribute) ? always : { attribute, op: 'exists' }
    const word = this.#take('an operator')
    const op = operators.get(word.text.toLowerCase())
    if (!op) throw new QueryError(`needs an operator at character ${word.at + 1}`)
    const values = op === 'goff:in' ? this.#list() : [this.#take('a value')]
    return adapted(buildComparison(attribute, op, values))
  }

  #list(): Token[] {
    if (!this.#skip('[')) throw this.#unexpected('a list after "in"')
    const items = [this.#take('a value')]
    while (this.#skip(',')) items.push(this.#take('a value'))
    if (!this.#skip(']')) throw this.#unexpected('the end of the list')
    return items
  }

  #take(wanted: string): Token {
    const token = this.#tokens[this.#next]
    if (!token) throw this.#unexpected(wanted)
    this.#next++
    return token
  }

  #skip(punctuation: string): boolean {
    if (this.#tokens[this.#next]?.text !== punctuation) return false
    this.#next++
    return true
  }

  #skipWord(word: string): boolean {
    return this.#skip(word) || this.#skip(word.toUpperCase())
  }

  #unexpected(wanted: string): QueryError {
    const token = this.#tokens[this.#next]
    return new QueryError(token ? `needs ${wanted} at character ${token.at + 1}` : `ends before ${wanted}`)
  }
}

/**
 * Attributes that GO Feature Flag adds to every context: the targeting key (empty if missing) and whether the subject
 * is anonymous.
 */
function alwaysThere(attribute: string): boolean {
  return attribute === 'targetingKey' || attribute === 'anonymous'
}

/** Adapts a condition to the attributes that GO Feature Flag adds to the context. */
function adapted(condition: Condition): Condition {
  const compared = 'all' in condition ? condition.all[0] : condition
  if (!compared || !('attribute' in compared) || !alwaysThere(compared.attribute)) return condition
  const { attribute, op, values = [] } = compared
  if (op === 'exists') return always
  if (op === 'notExists') return never
  const [value] = values
  if (attribute === 'anonymous') {
    if (typeof value !== 'boolean' || !op.startsWith('goff:')) return never
    const anonymous: Condition = { attribute, op: 'flagd:in', values: [true] }
    return value === (op === 'goff:eq') ? anonymous : { not: anonymous }
  }
  if (typeof value !== 'string' || !holdsForNothing(op, values)) return condition
  return { any: [condition, { attribute, op: 'notExists' }] }
}

/** True if the comparison matches an empty text. */
function holdsForNothing(op: Operator, values: readonly Json[]): boolean {
  if (!Object.hasOwn(goffOperators, op)) return false
  return goffOperators[op as GoffOperator](values, false)('', 0)
}

/** Our equivalents for fractions, combined with `typeIs`, because GO Feature Flag accepts only numbers. */
const ofFractions: Partial<Record<GoffOperator, Operator>> = {
  'goff:eq': 'eq',
  'goff:ne': 'neq',
  'goff:gt': 'gt',
  'goff:lt': 'lt',
  'goff:ge': 'gte',
  'goff:le': 'lte',
  'goff:in': 'in',
}
const ofVersions: Partial<Record<GoffOperator, Operator>> = {
  'goff:eq': 'unleash:SEMVER_EQ',
  'goff:gt': 'unleash:SEMVER_GT',
  'goff:lt': 'unleash:SEMVER_LT',
  'goff:ge': 'unleash:SEMVER_GTE',
  'goff:le': 'unleash:SEMVER_LTE',
}
const equalities: ReadonlySet<GoffOperator> = new Set(['goff:eq', 'goff:ne'])
const ofTexts: ReadonlySet<GoffOperator> = new Set(['goff:co', 'goff:sw', 'goff:ew'])

function buildComparison(attribute: string, op: GoffOperator, values: readonly Token[]): Condition {
  const [{ kind, text, at }] = values as [Token, ...Token[]]
  const senseless = new QueryError(`has a value at character ${at + 1} that this operator cannot compare`)
  if (values.some((value) => value.kind !== kind)) throw new QueryError('has a list of values of several types')
  switch (kind) {
    case 'text':
      // Taken literally, because GO Feature Flag does not interpret escape sequences.
      return { attribute, op, values: values.map((value) => value.text.slice(1, -1)) }
    case 'whole':
      if (ofTexts.has(op)) throw senseless
      return { attribute, op, values: values.map((value) => parseInteger(value)) }
    case 'fraction': {
      const ours = ofFractions[op]
      if (!ours) throw senseless
      const comparison = { attribute, op: ours, values: values.map((value) => Number(value.text)) }
      return { all: [{ attribute, op: 'typeIs', values: ['number'] }, comparison] }
    }
    case 'version': {
      const compared = (named: Operator): Condition => ({ attribute, op: named, values: [text] })
      if (op === 'goff:ne') return { any: [compared('unleash:SEMVER_LT'), compared('unleash:SEMVER_GT')] }
      const named = ofVersions[op]
      if (!named) throw senseless
      return compared(named)
    }
    default:
      return wordComparison(attribute, op, text, senseless)
  }
}

function wordComparison(attribute: string, op: GoffOperator, text: string, senseless: QueryError): Condition {
  if (!equalities.has(op)) throw senseless
  if (text === 'null') return { attribute, op: op === 'goff:eq' ? 'notExists' : 'exists' }
  if (text !== 'true' && text !== 'false') throw senseless
  return { attribute, op, values: [text === 'true'] }
}

function parseInteger({ text, at }: Token): number {
  const number = Number(text)
  if (!Number.isSafeInteger(number)) throw new QueryError(`has a number at character ${at + 1} that is too large`)
  return number
}
