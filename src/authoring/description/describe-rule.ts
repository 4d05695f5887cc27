import type { Condition, Rule, Serve, TimeWindow } from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { toSharedKey } from '../../evaluation/model/override-keys.ts'
import { resolveWeights } from '../../evaluation/model/served.ts'
import type { TimeText } from './definition-text.ts'
import { describeBucketing, describeOtherProperties, serveLines } from './definition-text.ts'
import { formatName, formatValue } from './format-value.ts'
import { operatorWords } from './operator-words.ts'
import { describeSubjects, formatPercent } from './settings-text.ts'
import { capitalize, pluralize } from './words.ts'

/** A part of a sentence. The dashboard highlights everything except plain words. */
export interface Piece {
  readonly kind: 'word' | 'name' | 'value' | 'variation'
  readonly text: string
}

export interface SentenceStyle {
  readonly time: TimeText
  /**
   * Set for an overview at this time. It has the current percentages, shortens long lists, and has no quotes and
   * commas, because the page highlights values. Without it, different rules have different sentences.
   */
  readonly overviewAtMs?: number
}

/** Up to this number, a sentence contains all values of a condition. */
const valuesMax = 8
/** Maximum characters of JSON in an overview. */
const jsonCharactersMax = 60

const isOverview = (style: SentenceStyle) => style.overviewAtMs !== undefined
/** Returns no piece for an empty text. */
const words = (text: string): Piece[] => (text === '' ? [] : [{ kind: 'word', text: text.trimStart() }])
const highlight = (text: string): Piece => ({ kind: 'value', text })
const bracket = (pieces: readonly Piece[]) => [...words('('), ...pieces, ...words(')')]
const separate = (lists: readonly (readonly Piece[])[], glue: string) =>
  lists.flatMap((pieces, index) => (index === 0 ? pieces : [...words(glue), ...pieces]))

/**
 * Puts a rule into words. `former` is the rule that it replaces. In long lists, values that both rules share are
 * counted rather than listed.
 */
export function describeRule(rule: Rule, style: SentenceStyle, former?: Rule): readonly Piece[] {
  const { id, description, if: condition, serve, ...rest } = rule
  const when = describeCondition(condition, style, former?.if)
  const served = [...words('serve'), ...describeServe(serve, style)]
  if (isOverview(style)) return [...words('If'), ...when, ...served]
  const note = description === undefined ? '' : `(${formatValue(description)})`
  return [
    ...words(id === undefined ? 'if' : `${formatName(id)}: if`),
    ...when,
    ...words(','),
    ...served,
    ...words(note + describeOtherProperties(rest)),
  ]
}

export function joinPieces(pieces: readonly Piece[]): string {
  const isMark = (piece: Piece | undefined, marks: string) => piece?.kind === 'word' && marks.includes(piece.text)
  return pieces
    .map((piece, i) => (i === 0 || isMark(piece, ',)') || isMark(pieces[i - 1], '(') ? '' : ' ') + piece.text)
    .join('')
}

/** See `describeRule` for `former`. */
export function describeCondition(condition: Condition, style: SentenceStyle, former?: unknown): readonly Piece[] {
  const before = (former ?? {}) as { readonly [name: string]: unknown }
  const inner = (part: Condition, earlier: unknown) => bracket(describeCondition(part, style, earlier))
  if ('all' in condition) return describeList('all', condition.all, style, before.all)
  if ('any' in condition) return describeList('any', condition.any, style, before.any)
  if ('not' in condition) return [...words('not'), ...inner(condition.not, before.not)]
  if ('some' in condition)
    return [...words('one of'), describeName('name', condition.some, style), ...inner(condition.if, before.if)]
  if ('every' in condition)
    return [...words('every one of'), describeName('name', condition.every, style), ...inner(condition.if, before.if)]
  if ('segment' in condition)
    return [...words('in segment'), describeName('value', toSharedKey(condition.segment), style)]
  if ('flag' in condition) {
    const variations = condition.variations.map((name) => [describeName('value', name, style)])
    return [...words('flag'), describeValue(condition.flag, style), ...words('serves'), ...separate(variations, 'or')]
  }
  if ('bucket' in condition) {
    const { below, ...bucketing } = condition.bucket
    return [
      ...words('in the first'),
      highlight(formatPercent(below)),
      ...words(isOverview(style) ? '' : describeBucketing(bucketing)),
    ]
  }
  if ('during' in condition) return [...words('during'), highlight(describeWindow(condition.during, style))]
  if ('jsonLogic' in condition) return [...words('expression'), describeValue(condition.jsonLogic, style)]
  return describeComparison(condition, style, before.values)
}

function describeList(name: 'all' | 'any', parts: readonly Condition[], style: SentenceStyle, former: unknown) {
  const [first] = parts
  if (isOverview(style) && parts.length < 2)
    return first ? describeCondition(first, style) : words(name === 'all' ? 'always' : 'never')
  const lists = parts.map((part, index) => {
    const pieces = describeCondition(part, style, (former as readonly Condition[] | undefined)?.[index])
    return 'all' in part || 'any' in part ? bracket(pieces) : pieces
  })
  return lists.length > 1
    ? separate(lists, name === 'all' ? 'and' : 'or')
    : [...words(`${name} of`), ...bracket(lists.flat())]
}

function describeComparison(
  comparison: Extract<Condition, { attribute: string }>,
  style: SentenceStyle,
  former: unknown,
) {
  const { attribute, op, values = [], caseInsensitive, ...rest } = comparison
  const isTime = (value: unknown): value is string =>
    /^(before|after)$/.test(op) && /^\d{4}-\d\d-\d\dT/.test(`${value}`) && !Number.isNaN(Date.parse(`${value}`))
  const describe = (value: unknown) => (isTime(value) ? highlight(style.time(value)) : describeValue(value, style))
  const subject = describeName('name', attribute, style)
  const cased = caseInsensitive
    ? 'in any case'
    : caseInsensitive === undefined || isOverview(style)
      ? ''
      : 'in exact case'
  if (isOverview(style)) {
    const more = values.length > valuesMax ? `and ${values.length - valuesMax} more` : ''
    const shown = values.slice(0, valuesMax).map(describe)
    return [subject, ...words(describeOperator(op, values.length)), ...shown, ...words(more), ...words(cased)]
  }
  const known = new Set(values.length > valuesMax && Array.isArray(former) ? former.map(formatValue) : [])
  const own = values.map(describe).flatMap((piece) => (known.has(piece.text) ? [] : [[piece]]))
  const kept = values.length - own.length
  if (kept > 0) own.push(words(`${kept} unchanged ${kept === 1 ? 'value' : 'values'}`))
  return [
    subject,
    ...words(describeOperator(op)),
    ...separate(own, ','),
    ...words(cased + describeOtherProperties(rest)),
  ]
}

/** Returns an operator's wording for this number of values. */
export function describeOperator(op: string, values = 1): string {
  if (op === 'eq' && values > 1) return operatorWords.in
  return Object.hasOwn(operatorWords, op) ? operatorWords[op as keyof typeof operatorWords] : formatName(op)
}

/** Returns the name that people see for an attribute. */
export function subjectName(attribute: string): string {
  return attribute === 'targetingKey' ? 'user' : attribute
}

function describeName(kind: Piece['kind'], name: string, style: SentenceStyle): Piece {
  if (!isOverview(style)) return { kind, text: formatName(name) }
  return { kind, text: kind === 'name' ? subjectName(name) : name }
}

function describeValue(value: unknown, style: SentenceStyle): Piece {
  if (isOverview(style) && typeof value === 'string') return highlight(value)
  const text = formatValue(value)
  return highlight(isOverview(style) && text.length > jsonCharactersMax ? `${text.slice(0, jsonCharactersMax)}…` : text)
}

function describeWindow(window: TimeWindow, style: SentenceStyle): string {
  const shown = isOverview(style)
    ? { from: '00:00', to: '24:00', ...window, days: window.days?.map(capitalize) }
    : window
  const { days, from, to, timeZone, ...rest } = shown
  const hours = from === undefined && to === undefined ? '' : ` ${from ?? ''}–${to ?? ''}`
  return `${days?.join(', ') ?? 'every day'}${hours} ${formatName(timeZone ?? 'UTC')}${describeOtherProperties(rest)}`
}

/** Returns what a rule or a fallthrough serves. */
export function describeServe(serve: Serve | undefined, style: SentenceStyle): readonly Piece[] {
  if (!serve) return words('no value')
  if ('variation' in serve) return [describeName('variation', serve.variation, style)]
  if ('jsonLogic' in serve) return describeCondition(serve, style)
  const { overviewAtMs: atMs, time } = style
  if (atMs === undefined) return words(serveLines(serve, time).join(', '))
  const { schedule = [], coverage, bucketBy = 'targetingKey' } = serve.rollout
  const weights = resolveWeights(serve, atMs)
  const whole = weights.find(({ weight }) => weight === bucketsCount)
  const shares = weights.map((share) => [...words(formatPercent(share.weight)), ...describeServe(share, style)])
  const attributes = [bucketBy].flat().map((name) => [describeName('name', name, style)])
  const steps = schedule.filter(({ at }) => Date.parse(at) > atMs).length
  return [
    ...(whole ? describeServe(whole, style) : separate(shares, 'and')),
    ...words(coverage === undefined ? '' : `for ${formatPercent(coverage)} of ${describeSubjects(serve)}`),
    ...(String(bucketBy) === 'targetingKey' ? [] : [...words('split by'), ...separate(attributes, 'or')]),
    ...words(steps > 0 ? `with ${pluralize(steps, 'scheduled step')}` : ''),
  ]
}
