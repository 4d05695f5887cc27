import { describeCondition, joinPieces } from '../../../authoring/description/describe-rule.ts'
import { describeStep, findRange, locateStep } from '../../../authoring/description/describe-step.ts'
import type { Step } from '../../../evaluation/compile/explain/trace.ts'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import { toSharedKey } from '../../../evaluation/model/override-keys.ts'
import { callApi } from '../../api/client.ts'
import type { Flag, Json } from '../../api/types.ts'
import { overviewAt } from '../../changes/lines.ts'
import { type AskedUser, parseAttributes } from '../../state/asked-user.ts'
import { texts } from '../../texts.ts'

const t = texts.user
/** Requests per batch. The node accepts no more. */
const batchMax = 1_000

/** What a user gets from a flag, or why the node does not know it. */
export interface UserResult {
  readonly value?: Json
  readonly variation?: string
  readonly reason?: string
  readonly errorDetails?: string
  readonly steps?: readonly Step[]
  /** Of an error. */
  readonly code?: string
  readonly detail?: string
}

interface Place {
  readonly namespace: string
  readonly environment: string
  /** Default: now. */
  readonly at?: string
}

/** Evaluates flags for a user, without counting the evaluations. */
export async function evaluateForUser(
  user: AskedUser,
  keys: readonly string[],
  place: Place,
): Promise<ReadonlyMap<string, UserResult>> {
  const context = { ...parseAttributes(user), targetingKey: user.key }
  const found = new Map<string, UserResult>()
  for (let from = 0; from < keys.length; from += batchMax) {
    const batch = keys.slice(from, from + batchMax)
    const { body } = await callApi<{ readonly results: readonly UserResult[] }>('/evaluate/batch', {
      method: 'POST',
      query: { ...place, explain: 'true' },
      body: { requests: batch.map((flagKey) => ({ flagKey, context })) },
      warnings: 'none',
    })
    for (const [index, result] of body.results.entries()) found.set(batch[index] as string, result)
  }
  return found
}

/**
 * Returns 2 if the user gets something else than before, 1 if the flag is new, and 0 for the same result. A new flag
 * changes nothing while it serves the off variation.
 */
export function rankDifference(flag: Flag, now: UserResult, before: UserResult | undefined): 0 | 1 | 2 {
  if (before?.code === 'FLAG_NOT_FOUND') return now.variation === flag.offVariation ? 0 : 1
  // The audit log may not go back that far.
  if (!before || before.code !== undefined) return 0
  return JSON.stringify([now.variation, now.value]) === JSON.stringify([before.variation, before.value]) ? 0 : 2
}

/** Names the deciding step: `Rule 2: country is one of DE, AT`, or `In the first 35%`. */
export function describeReason(flag: Flag, environment: string, result: UserResult): string {
  const { steps = [], reason = '', errorDetails, detail } = result
  if (detail ?? errorDetails) return detail ?? errorDetails ?? ''
  const unmet = steps.find(({ kind, outcome }) => kind === 'prerequisite' && outcome === false)
  if (unmet) return `${texts.tryIt.kinds.prerequisite}: ${describeStep(unmet)}`
  const rule = steps.findLast(({ kind, outcome }) => kind === 'rule' && outcome === true)
  const split = steps.findLast(({ kind }) => kind === 'rollout')
  const index = Number(/rules\[(\d{1,4})\]/.exec(rule?.at ?? '')?.[1] ?? -1)
  const condition = getEffectiveSettings(flag, environment).targeting.rules?.[index]?.if
  const words = [
    rule && condition && `${locateStep(rule, steps)}: ${joinPieces(describeCondition(condition, overviewAt()))}`,
    split && shareWords(split),
  ]
  // A split that gives everyone the same variation explains nothing.
  const isTargeted = steps.some(({ kind }) => kind === 'rule' || kind === 'override')
  const cause = split ? (isTargeted ? 'DEFAULT' : 'STATIC') : reason
  return words.filter(Boolean).join('. ') || (t.reasons[cause as keyof typeof t.reasons] ?? cause)
}

function shareWords(split: Step): string {
  const [from, to] = findRange(split) ?? []
  if (from === undefined || to === undefined) return describeStep(split)
  if (from === 0) return to === 100 ? '' : t.inFirst(to)
  return to === 100 ? t.notInFirst(from) : t.between(from, to)
}

/** Returns the segments of the user that the flags refer to. */
export function listMatchedSegments(results: Iterable<UserResult>): readonly string[] {
  const names = new Set<string>()
  for (const { steps = [] } of results)
    for (const { kind, subject, outcome } of steps)
      if (kind === 'segment' && outcome === true && subject) names.add(toSharedKey(subject))
  return [...names].sort()
}
