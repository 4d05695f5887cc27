import { isObject } from '../../base/is-object.ts'
import type { FlagDefinition, Targeting, Weight } from '../../evaluation/model/model.ts'
import type { FlagDocument } from '../../evaluation/model/schema.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { Warning } from './warning.ts'

type Settings = Partial<Pick<FlagDefinition, 'fallthrough' | 'environments'>>

/**
 * Warns about the parts of a submitted flag that its percentage fields overwrite. `stored` is the result, and `held` is
 * the previous version, whose fallthrough clients send back when they edit a flag.
 */
export function percentageWarnings(sent: unknown, stored: Settings, held: Settings = {}): Warning[] {
  const document = sent as FlagDocument
  const found = ignoredParts(document, stored, held, '')
  for (const [name, settings] of Object.entries(document.environments ?? {})) {
    const before = held.environments?.[name] ?? {}
    found.push(
      ...ignoredParts(settings, stored.environments?.[name] ?? {}, before, `${joinPath('environments', name)}.`),
    )
  }
  return found
}

type Sent = Pick<FlagDocument, 'rolloutPercentage' | 'rollout_percentage' | 'fallthrough'>

function ignoredParts(sent: Sent, stored: Targeting, held: Targeting, place: string): Warning[] {
  const { rolloutPercentage, rollout_percentage: other, fallthrough } = sent
  if ((rolloutPercentage ?? other) === undefined) return []
  const weights = stored.fallthrough && 'rollout' in stored.fallthrough ? stored.fallthrough.rollout.weights : []
  const shares = weights.map(({ variation, weight }) => `"${variation}" to ${toPercent(weight)} %`).join(' and ')
  const parts = sameJson(fallthrough, held.fallthrough) ? [] : replacedParts(fallthrough, weights)
  const ignored = parts.map((part) => [
    `fallthrough.${part}`,
    `is ignored, because the percentage serves ${shares} of the users`,
  ])
  if (rolloutPercentage !== undefined && other !== undefined && rolloutPercentage !== other)
    ignored.push(['rollout_percentage', `is ignored, because rolloutPercentage is ${rolloutPercentage}`])
  return ignored.map(([path, reason]) => ({
    code: 'PROPERTY_IGNORED',
    path: `${place}${path}`,
    message: `${reason}. Send only one of them.`,
  }))
}

/**
 * Returns the parts of a fallthrough that a percentage cannot keep. It replaces the weights, but only those of its two
 * variations, and `{"variation": "off"}` describes the users outside of the percentage.
 */
function replacedParts(fallthrough: unknown, weights: readonly Weight[]): string[] {
  if (!isObject(fallthrough)) return []
  const { rollout, variation, ...others } = fallthrough
  const { coverage, schedule, curve, bandit, waitingSteps, weights: sent } = isObject(rollout) ? rollout : {}
  const shared = new Set<unknown>(weights.map((one) => one.variation))
  const isRest = variation !== 'on' && shared.has(variation)
  const hasOthers = Array.isArray(sent) && (sent as Weight[]).some((one) => !shared.has(one.variation))
  const ofRollout = { coverage, schedule, curve, bandit, waitingSteps, weights: hasOthers ? sent : undefined }
  return [
    ...listPercentageFields({ variation: isRest ? undefined : variation, ...others }),
    ...listPercentageFields(ofRollout).map((name) => `rollout.${name}`),
  ]
}

function listPercentageFields(holder: object): string[] {
  return Object.entries(holder).flatMap(([name, value]) => (value === undefined || value === null ? [] : name))
}
