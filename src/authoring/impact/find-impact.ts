import { impactChangesMax, impactWorkMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { isProduction } from '../../base/production.ts'
import type { DefinitionSource, OtherFlags } from '../../evaluation/model/dependents.ts'
import { defaultEnvironment, listFlagEnvironments } from '../../evaluation/model/effective-settings.ts'
import { Budget, OutOfBudget } from './budget.ts'
import type { FlagImpact } from './compare-flag.ts'
import type { AudienceChange, Impact, ImpactChange, ImpactNote, ImpactPlace } from './impact.ts'
import { type DefinitionChange, NamespaceChange } from './namespace-change.ts'

export interface ImpactRequest {
  /** The stored flags and segments. They may already include the changes. */
  readonly stored: DefinitionSource & { others(namespace: string): Pick<OtherFlags, 'environments'> }
  readonly changes: readonly DefinitionChange[]
  readonly nowMs: number
  /** Default: all environments. */
  readonly includes?: (scope: Omit<ImpactPlace, 'key'>) => boolean
  /** In the units of `Budget`. */
  readonly workMax?: number
}

interface PlacedImpact extends FlagImpact {
  readonly place: ImpactPlace
}

/** Finds out who gets a different result after a write, in every flag and environment that it reaches. */
export function* findImpact(request: ImpactRequest): Steps<Impact> {
  const { stored, changes, nowMs, includes = () => true, workMax = impactWorkMax } = request
  const budget = new Budget(workMax)
  const scopes: { readonly namespace: string; readonly environment: string; readonly change: NamespaceChange }[] = []
  for (const [namespace, own] of Map.groupBy(changes, (change) => change.namespace)) {
    const change = yield* NamespaceChange.read(stored, namespace, own, budget)
    const environments = new Set([defaultEnvironment, ...stored.others(namespace).environments.keys()])
    for (const { before, after } of own) {
      for (const name of [before ?? {}, after ?? {}].flatMap(listFlagEnvironments)) environments.add(name)
      yield
    }
    for (const environment of environments) scopes.push({ namespace, environment, change })
  }

  const found: PlacedImpact[] = []
  const unchecked = new Set<string>()
  for (const { namespace, environment, change } of scopes.filter(includes).sort(compareEnvironments)) {
    for (const key of change.keys) {
      const place = { namespace, key, environment }
      const impact = unchecked.size > 0 ? undefined : yield* withinBudget(change.compare(place, nowMs))
      if (!impact) unchecked.add(identifyFlag(place))
      else if (impact.changes.length + impact.notes.length > 0) found.push({ ...impact, place })
      yield
    }
  }
  return summarize(found, unchecked.size)
}

function* withinBudget<Result>(steps: Steps<Result>): Steps<Result | undefined> {
  try {
    return yield* steps
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined
    throw error
  }
}

function identifyFlag({ namespace, key }: ImpactPlace): string {
  return JSON.stringify([namespace, key])
}

/** Production comes first, and `default` last. */
function compareEnvironments(a: Pick<ImpactPlace, 'environment'>, b: Pick<ImpactPlace, 'environment'>): number {
  const rank = (name: string) => (isProduction(name) ? 0 : name === defaultEnvironment ? 2 : 1)
  return rank(a.environment) - rank(b.environment)
}

/** Losses come first. Last is a new flag that releases nothing. */
function rankChange({ effect, from }: AudienceChange): number {
  if (effect === 'change') return from === null ? 3 : 1
  return effect === 'loss' ? 0 : 2
}

function summarize(found: readonly PlacedImpact[], uncheckedFlags: number): Impact {
  const ranked = found.map((one) => ({ ...one, rank: Math.min(4, ...one.changes.map(rankChange)) }))
  const changes: ImpactChange[] = []
  const notes: ImpactNote[] = []
  const unlisted = new Set<string>()
  for (const { place, ...own } of ranked.sort((a, b) => compareEnvironments(a.place, b.place) || a.rank - b.rank)) {
    const room = Math.max(0, impactChangesMax - changes.length)
    if (own.changes.length > room) unlisted.add(identifyFlag(place))
    if (room === 0) continue
    const ordered = own.changes.toSorted(
      (a, b) => (a.at ?? '').localeCompare(b.at ?? '') || rankChange(a) - rankChange(b),
    )
    changes.push(...ordered.slice(0, room).map((change) => ({ ...place, ...change })))
    if (notes.length < impactChangesMax) notes.push(...own.notes.map((note) => ({ ...place, ...note })))
  }
  const hasGaps = found.some((one) => one.notes.some(({ code }) => code === 'UNCHECKED'))
  return {
    complete: !hasGaps && unlisted.size + uncheckedFlags === 0,
    changes,
    ...(notes.length > 0 && { notes }),
    ...(unlisted.size > 0 && { unlistedFlags: unlisted.size }),
    ...(uncheckedFlags > 0 && { uncheckedFlags }),
  }
}
