import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition as Flag, Serve, Weight } from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { listPendingSteps } from '../../evaluation/model/pending-steps.ts'
import { findDefaultRollout, listStepTimes, resolveDefaultResult } from '../../evaluation/model/served.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import type { TimeText } from './definition-text.ts'
import { describeWait } from './describe-wait.ts'
import { pluralize } from './words.ts'

/** Maximum characters of a value in a summary. Longer ones have only the name of their variation. */
const valueCharactersMax = 16

/**
 * Summarizes what users get in an environment at a given time: `Off`, `On for everyone`, `On for 25%`, `On: large (40)`
 * or `On: 2 rules, otherwise off`. The dashboard, the CLI and agents all use this wording.
 */
export function describeSettings(flag: Flag, environment: string, atMs: number): string {
  if (!resolveDefaultResult(flag, environment, atMs).enabled) return 'Off'
  const { text, isShare } = summarizeAudience(flag, environment, atMs)
  return isShare ? `On for ${text}` : `On: ${text}`
}

/** Returns the summary of a flag that is on, for places that show its switch: `25%`, or `2 rules, then 25%`. */
export function describeAudience(flag: Flag, environment: string, atMs: number): string {
  return summarizeAudience(flag, environment, atMs).text
}

/** Returns the time of the next scheduled step that changes the summary. */
export function findNextChangeMs(flag: Flag, environment: string, nowMs: number): number | undefined {
  return listStepTimes(flag, environment).find(
    (stepMs) =>
      stepMs > nowMs && describeSettings(flag, environment, stepMs) !== describeSettings(flag, environment, nowMs),
  )
}

/** Describes the next step, such as `50% from Mon 09:00`. Returns undefined if none changes the summary. */
export function describeNextStep(flag: Flag, environment: string, nowMs: number, time: TimeText): string | undefined {
  const rollout = findDefaultRollout(flag, environment)
  const [next] = listPendingSteps(rollout, nowMs)
  if (next && rollout?.waitingSteps && resolveDefaultResult(flag, environment, nowMs).enabled)
    return `${describeShares(flag, next.weights)} ${describeWait(rollout.waitingSteps)}`
  const atMs = findNextChangeMs(flag, environment, nowMs)
  if (atMs === undefined) return undefined
  const was = resolveDefaultResult(flag, environment, nowMs)
  const is = resolveDefaultResult(flag, environment, atMs)
  const state = !is.enabled ? 'off' : was.enabled ? describeShares(flag, is.weights) : 'on'
  return `${state} from ${time(new Date(atMs).toISOString())}`
}

/** Describes weights: `25%` for on and off, `large (40)` for one variation, and `40% a, 60% b` for others. */
export function describeShares(flag: Pick<Flag, 'variations'>, weights: readonly Weight[]): string {
  const share = shareOfOn(flag, weights)
  if (share !== undefined) return formatPercent(share)
  const served = weights.filter(({ weight }) => weight > 0)
  const [only] = served
  if (only?.weight === bucketsCount) return formatVariation(flag, only.variation)
  return served.map(({ variation, weight }) => `${formatPercent(weight)} ${variation}`).join(', ')
}

/** Formats basis points: `25%`, `0.5%`. */
export function formatPercent(basisPoints: number): string {
  return `${toPercent(basisPoints)}%`
}

/** Names what a percentage counts: `users`, or `companies` for a split by `company` or `companyId`. */
export function describeSubjects(serve: Serve | undefined): string {
  const [attribute = 'targetingKey'] = [serve && 'rollout' in serve ? (serve.rollout.bucketBy ?? []) : []].flat()
  if (attribute === 'targetingKey') return 'users'
  const [, noun] = /^([a-z]{3,}?)(?:[._-](?:id|key)|Id|ID|Key)?$/.exec(attribute) ?? []
  if (noun === undefined) return `the values of ${attribute}`
  return /(?:s|x|ch|sh)$/.test(noun) ? `${noun}es` : `${noun.replace(/(?<=[^aeou])y$/, 'ie')}s`
}

/** `isShare` is true if the text only says how many users have the flag on. */
function summarizeAudience(flag: Flag, environment: string, atMs: number) {
  const {
    fallthrough,
    rules = [],
    overrides = {},
    prerequisites = [],
  } = getEffectiveSettings(flag, environment).targeting
  const { weights } = resolveDefaultResult(flag, environment, atMs)
  const share = shareOfOn(flag, weights)
  const targets = Object.values(overrides).reduce((sum, values) => sum + Object.keys(values).length, 0)
  const counts = { prerequisite: prerequisites.length, target: targets, rule: rules.length }
  const [first, second] = Object.entries(counts).filter(([, count]) => count > 0)
  const rest = restText(flag, fallthrough, weights)
  if (!first) return { text: rest, isShare: share !== undefined }
  // Lists have space for one number.
  const before = second
    ? pluralize(prerequisites.length + targets + rules.length, 'condition')
    : pluralize(first[1], first[0])
  return { text: `${before}, ${share === 0 ? 'otherwise off' : `then ${rest}`}`, isShare: false }
}

/** Describes what users without a matching rule get. */
function restText(flag: Flag, fallthrough: Serve | undefined, weights: readonly Weight[]): string {
  if (weights.length === 0) return fallthrough ? 'a computed value' : 'no value'
  const share = shareOfOn(flag, weights)
  if (share === bucketsCount) return 'everyone'
  if (share === 0) return 'no one'
  const subjects = describeSubjects(fallthrough)
  const isSplit = weights.filter(({ weight }) => weight > 0).length > 1
  return describeShares(flag, weights) + (isSplit && subjects !== 'users' ? ` of ${subjects}` : '')
}

/** Returns the basis points that get `true`, or undefined unless the flag has only the values true and false. */
function shareOfOn({ variations }: Pick<Flag, 'variations'>, weights: readonly Weight[]): number | undefined {
  const values = Object.values(variations)
  if (weights.length === 0 || values.length > 2 || values.some((value) => typeof value !== 'boolean')) return undefined
  return weights.reduce((sum, { variation, weight }) => sum + (variations[variation] === true ? weight : 0), 0)
}

/** Returns a variation's name, followed by its value if that is short. */
export function formatVariation({ variations }: Pick<Flag, 'variations'>, name: string): string {
  const value = variations[name]
  const text = typeof value === 'object' || value === undefined ? '' : String(value)
  return text === '' || text === name || text.length > valueCharactersMax ? name : `${name} (${text})`
}
