import type {
  Bandit,
  Condition,
  Experiment,
  Guard,
  Rollout,
  Rule,
  Serve,
  TimeWindow,
  Weight,
} from '../../evaluation/model/model.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import { describeGuard } from './guard-text.ts'
import { operatorWords } from './operator-words.ts'
import { nameText, valueText } from './value-text.ts'

/** Returns the text of a stored time. The page uses the time zone of the reader. */
export type TimeText = (at: string) => string

/** Up to this number, a sentence contains all values of a condition, also those that a change keeps. */
const valuesMax = 8

/** Properties that a sentence does not mention, such as those of newer nodes. */
function restText(rest: object): string {
  return Object.values(rest).some((value) => value !== undefined) ? ` ${valueText(rest)}` : ''
}

/**
 * Returns a rule as a sentence. `former` is the rule that it replaces: the sentence only counts the values that long
 * lists of both have in common.
 */
export function ruleText({ id, description, if: condition, serve, ...rest }: Rule, time: TimeText, former?: Rule) {
  const name = id === undefined ? '' : `${nameText(id)}: `
  const note = description === undefined ? '' : ` (${valueText(description)})`
  return `${name}if ${conditionText(condition, time, former?.if)}, serve ${serveText(serve, time)}${note}${restText(rest)}`
}

/** Returns a condition as a sentence. See `ruleText` for `former`. */
export function conditionText(condition: Condition, time: TimeText, former?: Condition): string {
  const part = (one: Condition, before: unknown) => conditionText(one, time, before as Condition | undefined)
  const before = (former ?? {}) as { readonly [name: string]: unknown }
  const listed = (name: 'all' | 'any', parts: readonly Condition[], glue: string) => {
    const others = (before[name] ?? []) as readonly Condition[]
    const texts = parts.map((one, index) => bracketed(one, part(one, others[index])))
    return texts.length > 1 ? texts.join(` ${glue} `) : `${name} of (${texts.join('')})`
  }
  if ('all' in condition) return listed('all', condition.all, 'and')
  if ('any' in condition) return listed('any', condition.any, 'or')
  if ('not' in condition) return `not (${part(condition.not, before.not)})`
  if ('some' in condition) return `one of ${nameText(condition.some)} (${part(condition.if, before.if)})`
  if ('every' in condition) return `every one of ${nameText(condition.every)} (${part(condition.if, before.if)})`
  if ('segment' in condition) return `in segment ${nameText(condition.segment)}`
  if ('flag' in condition)
    return `flag ${valueText(condition.flag)} serves ${condition.variations.map(nameText).join(' or ')}`
  if ('bucket' in condition) {
    const { below, ...bucketing } = condition.bucket
    return `in the first ${toPercent(below)}%${bucketingText(bucketing)}`
  }
  if ('during' in condition) return `during ${windowText(condition.during)}`
  if ('jsonLogic' in condition) return `expression ${valueText(condition.jsonLogic)}`
  return comparisonText(condition, time, before.values)
}

/** Adds parentheses to a list of conditions within another one. */
function bracketed(condition: Condition, text: string): string {
  return 'all' in condition || 'any' in condition ? `(${text})` : text
}

type Comparison = Extract<Condition, { readonly attribute: string }>

function comparisonText(comparison: Comparison, time: TimeText, former: unknown): string {
  const { attribute, op, values = [], caseInsensitive, ...rest } = comparison
  const isTime = (one: unknown): one is string => /^(before|after)$/.test(op) && /^\d{4}-\d\d-\d\dT/.test(`${one}`)
  const all = values.map((one) => (isTime(one) ? time(one) : valueText(one)))
  const known = new Set(values.length > valuesMax && Array.isArray(former) ? former.map(valueText) : [])
  const own = all.filter((text) => !known.has(text))
  const kept = all.length - own.length
  const same = kept === 0 ? [] : [`${kept} unchanged ${kept === 1 ? 'value' : 'values'}`]
  const cased = caseInsensitive === undefined ? '' : caseInsensitive ? ' in any case' : ' in exact case'
  const words = op in operatorWords ? operatorWords[op as keyof typeof operatorWords] : nameText(op)
  return `${[nameText(attribute), words, [...own, ...same].join(', ')].filter(Boolean).join(' ')}${cased}${restText(rest)}`
}

function windowText({ days, from, to, timeZone, ...rest }: TimeWindow): string {
  const hours = from === undefined && to === undefined ? '' : ` ${from ?? ''}–${to ?? ''}`
  return `${days?.join(', ') ?? 'every day'}${hours} ${nameText(timeZone ?? 'UTC')}${restText(rest)}`
}

/** Returns what a rule or a fallthrough serves, with all settings of a rollout. */
function serveText(serve: Serve, time: TimeText): string {
  return serveLines(serve, time).join(', ')
}

/** Returns the settings of a serve, one in each line. */
export function serveLines(serve: Serve, time: TimeText): readonly string[] {
  if ('variation' in serve) return [nameText(serve.variation)]
  if ('jsonLogic' in serve) return [`expression ${valueText(serve.jsonLogic)}`]
  return rolloutLines(serve.rollout, time)
}

function rolloutLines({ weights, schedule, curve, coverage, guards, bandit, ...others }: Rollout, time: TimeText) {
  const { algorithm, bucketBy, salt, buckets, ...rest } = others
  const bucketing = bucketingText({ algorithm, bucketBy, salt, buckets })
  return [
    weightsText(weights),
    ...(schedule ?? []).map((step) => `from ${time(step.at)}: ${weightsText(step.weights)}`),
    ...(schedule?.length === 0 ? ['no scheduled steps'] : []),
    ...(curve === undefined ? [] : [curve === 'linear' ? 'gradually between the steps' : 'in steps']),
    ...(coverage === undefined ? [] : [`for ${toPercent(coverage)}% of users`]),
    ...(bucketing === '' ? [] : [bucketing.trimStart()]),
    ...(guards ?? []).map(guardText),
    ...(bandit === undefined ? [] : [banditText(bandit, time)]),
    ...(restText(rest) === '' ? [] : [restText(rest).trimStart()]),
  ]
}

export function weightsText(weights: readonly Weight[]): string {
  return weights.map(({ variation, weight }) => `${toPercent(weight)}% ${nameText(variation)}`).join(' and ')
}

function bucketingText({ algorithm, bucketBy, salt, ...rest }: Partial<Rollout>): string {
  const by =
    typeof bucketBy === 'string'
      ? nameText(bucketBy)
      : bucketBy && `the first of (${bucketBy.map(nameText).join(', ')})`
  return [
    by === undefined ? '' : ` split by ${by}`,
    salt === undefined ? '' : ` with salt ${valueText(salt)}`,
    algorithm === undefined ? '' : ` with algorithm ${algorithm}`,
    restText(rest),
  ].join('')
}

/** Names every property that is set, also with its default value, so that different guards have different texts. */
function guardText(guard: Guard): string {
  const { event: _event, then: _action, against, better, worseBy, confidence, minSubjects, ...rest } = guard
  const isExact = worseBy !== undefined && Object.values(worseBy).includes(0)
  return sentenceOf(`guard: ${describeGuard(guard)}`, rest, [
    `compared with ${nameText(against)}`,
    better === 'down' && 'fewer are better',
    isExact && `with no ${'relative' in worseBy ? 'relative' : 'absolute'} tolerance`,
    confidence !== undefined && `at a confidence of ${confidence}`,
    minSubjects !== undefined && `after at least ${minSubjects} users`,
  ])
}

function banditText({ event, better, floor, every, windowMs, decidedAt, ...rest }: Bandit, time: TimeText): string {
  return sentenceOf(`bandit: ${better === 'down' ? 'minimize' : 'maximize'} ${nameText(event)} events`, rest, [
    better === 'up' && 'more are better',
    floor !== undefined && `with a share of at least ${floor} for each variation`,
    every !== undefined && `every ${every}`,
    windowMs !== undefined && `counting users after ${windowMs} ms`,
    decidedAt !== undefined && `last decided ${time(decidedAt)}`,
  ])
}

function sentenceOf(start: string, rest: object, details: readonly (string | false)[]): string {
  return [start, ...details].filter(Boolean).join(', ') + restText(rest)
}

export function experimentLines({ control, events, ...rest }: Experiment): readonly string[] {
  return [
    `compared with ${nameText(control)}${restText(rest)}`,
    ...events.map(
      ({ name, kind, better, ...rest }) =>
        `${valueText(name)}: ${kind}, ${better === 'up' ? 'higher' : 'lower'} is better${restText(rest)}`,
    ),
  ]
}
