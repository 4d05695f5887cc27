import type { InputIssue } from '../../base/errors.ts'
import { defaultEnvironment, pickTargeting } from './effective-settings.ts'
import { definitionProperties, pickProperties, switchProperties } from './flag-properties.ts'
import type { EnvironmentSettings, FlagDefinition, Json, Targeting } from './model.ts'
import type { FlagDocument } from './schema.ts'
import { inferType } from './values/infer-type.ts'
import { createPercentageServe } from './values/percentage.ts'
import { joinPath, withoutUndefined } from './values/well-formed.ts'

/** Adds the defaults of a new flag (see `parseFlag`), and replaces percentages by rollouts. Adds issues to `faults`. */
export function toDefinition(namespace: string, document: FlagDocument, issues: InputIssue[]): FlagDefinition {
  const { key, type = inferType(document.variations), enabled = readPercentage(document) !== undefined } = document
  const variations: Readonly<Record<string, Json>> = document.variations ?? { on: true, off: false }
  const defaults: Targeting = document.variations ? {} : { offVariation: 'off', fallthrough: { variation: 'on' } }
  const top = expand(document, { defaults }, '', variations, issues)
  const environments = Object.entries(document.environments ?? {}).map(
    ([name, settings]): [string, EnvironmentSettings] => {
      const at = joinPath('environments', name)
      if (name === defaultEnvironment)
        issues.push({ path: at, message: 'is not allowed: the top level of the flag is this environment' })
      const { offVariation = top.offVariation, fallthrough = top.fallthrough } = settings
      const targeting = expand(
        settings,
        { defaults: {}, inForce: { offVariation, fallthrough } },
        at,
        variations,
        issues,
      )
      return [name, withoutUndefined({ ...pickProperties(settings, switchProperties), ...targeting })]
    },
  )
  return withoutUndefined({
    key,
    namespace,
    ...pickProperties({ ...document, type, variations, enabled }, [...definitionProperties, ...switchProperties]),
    ...top,
    environments: environments.length > 0 ? Object.fromEntries(environments) : undefined,
  })
}

type ShortForms = Pick<FlagDocument, 'rolloutPercentage' | 'rollout_percentage'>

function readPercentage({ rolloutPercentage, rollout_percentage }: ShortForms): number | undefined {
  return rolloutPercentage ?? rollout_percentage
}

interface CompletionScope {
  readonly defaults: Targeting
  /** The settings that hold where the holder has none. Without it, the defaults hold. */
  readonly inForce?: Targeting
}

/**
 * Returns the targeting of a flag or environment with its defaults, and a percentage as a rollout. A percentage
 * replaces a sent fallthrough, so that clients can add one to a flag that they have read: see `percentageWarnings`.
 */
function expand(
  holder: Targeting & ShortForms,
  { defaults, inForce }: CompletionScope,
  at: string,
  variations: FlagDefinition['variations'],
  issues: InputIssue[],
): Targeting {
  const targeting = { ...defaults, ...pickTargeting(holder) }
  const percentage = readPercentage(holder)
  if (percentage === undefined) return targeting
  const fallthrough = createPercentageServe(percentage, Object.keys(variations), inForce ?? targeting)
  if (typeof fallthrough !== 'string') return { ...targeting, fallthrough }
  issues.push({ path: at === '' ? 'rolloutPercentage' : `${at}.rolloutPercentage`, message: fallthrough })
  return targeting
}
