import type { Step } from '../../evaluation/compile/explain/trace.ts'
import type { Condition } from '../../evaluation/model/model.ts'
import { toSharedKey } from '../../evaluation/model/override-keys.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import { describeCondition, describeOperator, joinPieces, subjectName } from './describe-rule.ts'
import { pathLabel } from './part-labels.ts'

/** Describes an evaluation step: `country (DE) is one of DE, AT`. Returns '' if `locateStep` already says it all. */
export function describeStep(step: Step): string {
  const { kind, subject = '', op, actual, expected, others = 0, details } = step
  const more = others > 0 ? ` and ${others} more` : ''
  const condition = (value: unknown) => joinPieces(describeCondition(value as Condition, { time: String }))
  switch (kind) {
    case 'rollout':
      return rolloutWords(step)
    case 'coverage':
      return actual === undefined ? missing(subject) : `Is ${shown(actual)} in the first ${Number(expected) / 100}%?`
    case 'rule':
      return ''
    case 'prerequisite':
    case 'flag':
      return `${subject} serves ${shown(actual ?? null)}, needs ${list(expected)}${more}`
    case 'some':
    case 'every':
      return `${subject}: ${condition(expected)}`
  }
  if (op === 'bucket') return `in the first ${toPercent((expected as { readonly below: number }).below)}%`
  if (op === 'during' || op === 'jsonLogic') return condition({ [op]: expected })
  const name = subjectName(subject)
  const value = actual === undefined ? '' : name === '' ? shown(actual) : `(${shown(actual)})`
  const operator = op && describeOperator(op, Array.isArray(expected) ? expected.length + others : 1)
  const compared = expected === undefined ? '' : list(expected) + more
  return [[name, value, operator, compared].filter(Boolean).join(' '), details].filter(Boolean).join(': ')
}

/**
 * Returns the part of the flag or the segment that a step belongs to: `Rule 2`. `all` are the steps of the evaluation,
 * which show whether anything precedes the fallthrough.
 */
export function locateStep({ at }: Step, all: readonly Step[]): string {
  const segment = /^segment:(.*?)\.(?:if|included|excluded)/.exec(at)?.[1]
  if (segment !== undefined) return `Segment ${toSharedKey(segment)}`
  const label = pathLabel(at)
  const isAlone = label === pathLabel('fallthrough') && !all.some(({ kind }) => kind === 'rule' || kind === 'override')
  return isAlone ? 'Everyone' : label
}

/** `user-7 is at 31.75%, within the first 35%.` */
function rolloutWords(step: Step): string {
  const { subject = '', actual } = step
  const bucket = readBucket(step)
  if (actual === undefined || Number.isNaN(bucket)) return missing(subject)
  const [from, to] = findRange(step) ?? []
  const range = from === undefined ? '' : from === 0 ? `, within the first ${to}%` : `, between ${from}% and ${to}%`
  return `${shown(actual)} is at ${toPercent(bucket)}%${range}.`
}

function missing(attribute: string): string {
  return `The ${attribute === 'targetingKey' ? 'user key' : attribute} is missing.`
}

function readBucket({ details = '' }: Step): number {
  return Number(/^bucket ([\d.]+) of/.exec(details)?.[1] ?? Number.NaN)
}

/** Returns the percentages between which a rollout serves the same variation as to this user. */
export function findRange(step: Step): readonly [number, number] | undefined {
  const ends = Array.isArray(step.expected) ? step.expected.map(Number) : []
  const index = ends.findIndex((end) => readBucket(step) < end)
  return index < 0 ? undefined : [toPercent(ends[index - 1] ?? 0), toPercent(ends[index] as number)]
}

function list(values: unknown): string {
  return Array.isArray(values) ? values.map(shown).join(', ') : shown(values)
}

/** Quotes only texts that look like another type, such as the text `"2"`. */
function shown(value: unknown): string {
  const isPlain = typeof value === 'string' && !/^(?:\s*|true|false|null|[-+.\d].*)$/.test(value)
  return isPlain ? value : (JSON.stringify(value) ?? '')
}
