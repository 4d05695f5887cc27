import type { InputIssue } from '../../../base/errors.ts'
import type { Condition, SegmentDefinition } from '../../../evaluation/model/model.ts'
import { joinPath, withoutUndefined } from '../../../evaluation/model/values/well-formed.ts'
import { replaceNonJson } from '../../../evaluation/model/values/whole-numbers.ts'
import { allOf, anyOf } from '../../../formats/join-conditions.ts'
import type { Translated } from '../../../formats/read-vendor.ts'
import { matchKeys, type Scope, shareCondition, translateClause } from './launchdarkly-conditions.ts'
import type { LdProject, LdSegment } from './launchdarkly-document.ts'

export interface TranslatedSegments {
  readonly definitions: readonly Translated[]
  /** Returns the key of a segment for the flags of an environment, or undefined if it does not exist there. */
  readonly resolveKey: (environment: string, key: string) => string | undefined
}

type Name = (environment: string, key: string) => string | undefined

/**
 * Translates the segments of all environments. LaunchDarkly has one segment for each environment, and Flags has one for
 * all. Segments that differ get the key `KEY.ENVIRONMENT`.
 */
export function translateSegments({ environments, segments }: LdProject, issues: InputIssue[]): TranslatedSegments {
  // Responses of the REST API contain flags only. The import then checks whether their segments exist.
  if (!segments) return { definitions: [], resolveKey: (_environment, key) => key }
  const live = new Map(
    environments.map((name) => {
      const all = Object.entries(segments.get(name) ?? {}).filter(([, segment]) => !segment.deleted)
      return [name, new Map(all)] as const
    }),
  )
  const keys = [...new Set([...live.values()].flatMap((all) => [...all.keys()]))]
  const translate = (key: string, name: Name, found: InputIssue[]) =>
    environments.flatMap((environment) => {
      const segment = live.get(environment)?.get(key)
      if (!segment) return []
      const scope: Scope = { segment: (other) => name(environment, other), faults: found }
      return [{ environment, definition: translateSegment(key, segment, scope) }]
    })

  const shared = new Set(keys)
  const resolveKey: Name = (environment, key) => {
    if (!live.get(environment)?.has(key)) return undefined
    return shared.has(key) ? key : `${key}.${environment}`
  }
  // A segment that refers to one with different keys differs too.
  for (let before = -1; before !== shared.size; ) {
    before = shared.size
    for (const key of shared) {
      const forms = translate(key, resolveKey, []).map(({ definition }) => JSON.stringify(definition, replaceNonJson))
      if (new Set(forms).size > 1) shared.delete(key)
    }
  }
  const definitions = keys.flatMap((key) => {
    const all = translate(key, resolveKey, issues)
    const origin = joinPath('segments', key)
    return (shared.has(key) ? all.slice(0, 1) : all).map(({ environment, definition }) => {
      return { origin, definition: { ...definition, key: resolveKey(environment, key) } }
    })
  })
  return { definitions, resolveKey }
}

/**
 * Translates a segment. LaunchDarkly checks the included keys of all kinds first, then the excluded ones, then the
 * rules. Our lists contain keys of users, and `excluded` comes first.
 */
function translateSegment(key: string, segment: LdSegment, scope: Scope): Omit<SegmentDefinition, 'namespace'> {
  const at = joinPath('segments', key)
  if (segment.unbounded)
    scope.faults.push({ path: at, message: 'is a big segment, whose members LaunchDarkly does not send' })
  // Sorted, because the order has no meaning and can differ between environments.
  const included = (segment.included ?? []).toSorted()
  const listed = new Set(included)
  const excluded = (segment.excluded ?? []).filter((id) => !listed.has(id)).toSorted()
  const translateTargets = (targets: LdSegment['includedContexts']): Condition[] =>
    (targets ?? []).flatMap(({ contextKind, values }) => (values?.length ? [matchKeys(contextKind, values)] : []))
  const includedContexts = translateTargets(segment.includedContexts)
  const excludedContexts = translateTargets(segment.excludedContexts)
  const isExcludedFirst = includedContexts.length === 0
  if (!isExcludedFirst && excluded.length > 0) excludedContexts.push(matchKeys('user', excluded))
  const rules = (segment.rules ?? []).map((rule, index): Condition => {
    const ruleAt = `${at}.rules[${index}]`
    const conditions = (rule.clauses ?? []).map((clause, place) =>
      translateClause(clause, `${ruleAt}.clauses[${place}]`, scope),
    )
    const { weight, bucketBy, rolloutContextKind: contextKind } = rule
    if (weight === null || weight === undefined) return allOf(conditions)
    const salt = `${key}.${segment.salt ?? ''}`
    return allOf([...conditions, shareCondition({ contextKind, bucketBy, salt }, weight, ruleAt, scope)])
  })
  const byRule =
    excludedContexts.length > 0 && rules.length > 0
      ? [{ all: [{ not: anyOf(excludedContexts) }, anyOf(rules)] }]
      : rules
  const conditions = [...includedContexts, ...byRule]
  return withoutUndefined({
    key,
    included: included.length > 0 ? included : undefined,
    excluded: isExcludedFirst && excluded.length > 0 ? excluded : undefined,
    if: conditions.length > 0 ? anyOf(conditions) : undefined,
  })
}
