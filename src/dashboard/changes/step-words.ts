import type { Step } from '../../evaluation/compile/explain/trace.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import type { Condition } from '../api/types.ts'
import { texts } from '../texts.ts'
import { placeWords } from './issue-words.ts'
import { asText, conditionPieces, operatorWords, subjectName } from './sentences.ts'

const t = texts.tryIt

/** Describes a step of an evaluation: `country (DE) is one of DE, AT`. */
export function stepWords(step: Step): string {
  const { kind, subject = '', op, actual, expected, others = 0, details } = step
  const more = others > 0 ? ` ${texts.sentence.more(others)}` : ''
  switch (kind) {
    case 'rollout':
      return rolloutWords(step)
    case 'coverage':
      return actual === undefined ? t.noSubject(nameOf(subject)) : t.covered(shown(actual), Number(expected) / 100)
    case 'rule':
      return ''
    case 'prerequisite':
    case 'flag':
      return `${subject} ${texts.sentence.gives} ${shown(actual ?? null)}, ${t.needs(list(expected) + more)}`
    case 'some':
    case 'every':
      return `${subject}: ${asText(conditionPieces(expected as Condition))}`
  }
  if (op === 'bucket') return asText(conditionPieces({ bucket: expected } as Condition))
  if (op === 'during') return asText(conditionPieces({ during: expected } as Condition))
  if (op === 'jsonLogic') return asText(conditionPieces({ jsonLogic: expected } as Condition))
  const name = subject && subjectName(subject)
  const value = actual === undefined ? '' : name === '' ? shown(actual) : `(${shown(actual)})`
  const count = Array.isArray(expected) ? expected.length + others : 1
  const compared = expected === undefined ? '' : list(expected) + more
  const sentence = [name, value, op && operatorWords(op, count), compared].filter(Boolean).join(' ')
  return [sentence, details].filter(Boolean).join(': ')
}

/** Returns the part of the flag or the segment that a step belongs to: `Rule 2`. */
export function stepPlace({ at }: Step): string {
  const segment = /^segment:(.*?)\.(?:if|included|excluded)/.exec(at)?.[1]
  return segment === undefined ? placeWords(at) : `${t.kinds.segment} ${segment}`
}

/** `user-7 is at 31.75%. The first 35% get on.` */
function rolloutWords(step: Step): string {
  const { subject = '', actual, outcome } = step
  const bucket = bucketOf(step)
  if (actual === undefined || Number.isNaN(bucket)) return t.noSubject(nameOf(subject))
  const position = t.position(shown(actual), toPercent(bucket))
  const range = rangeOf(step)
  if (!range) return position
  const [from, to] = range
  const variation = outcome === null ? texts.none : String(outcome)
  return `${position} ${from === 0 ? t.first(to, variation) : t.range(from, to, variation)}`
}

function bucketOf({ details = '' }: Step): number {
  return Number(/^bucket ([\d.]+) of/.exec(details)?.[1] ?? Number.NaN)
}

/** Returns the percentages between which a rollout serves the same variation as to this user. */
export function rangeOf(step: Step): readonly [number, number] | undefined {
  const ends = Array.isArray(step.expected) ? step.expected.map(Number) : []
  const index = ends.findIndex((end) => bucketOf(step) < end)
  return index < 0 ? undefined : [toPercent(ends[index - 1] ?? 0), toPercent(ends[index] as number)]
}

function nameOf(attribute: string): string {
  return attribute === 'targetingKey' ? t.userKey : attribute
}

function list(values: unknown): string {
  return Array.isArray(values) ? values.map(shown).join(', ') : shown(values)
}

/** Quotes only texts that look like another type, such as the text `"2"`. */
function shown(value: unknown): string {
  const isPlain = typeof value === 'string' && !/^(?:\s*|true|false|null|[-+.\d].*)$/.test(value)
  return isPlain ? value : (JSON.stringify(value) ?? '')
}
