import { findRenameTarget } from '../../src/evaluation/model/former-key.ts'
import type { Evaluation, Flag, Segment } from '../../src/evaluation/model/model.ts'
import { findReferencedSegments } from '../../src/evaluation/model/referenced-segments.ts'
import type { Ruleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { contexts, environments, namespaces } from '../support/generators/names.ts'

/** A flag in an environment. */
export interface Place {
  readonly namespace: string
  readonly environment: string
  readonly key: string
}

/** What a flag serves in an environment. */
export interface Served extends Place {
  readonly flag: Flag
  /** The segments that its rules lead to, even while it is off. */
  readonly segments: readonly (Segment | undefined)[]
  /** One for each of the fixed contexts. */
  readonly evaluations: readonly Evaluation[]
}

/** What a node serves at one time. */
export interface State {
  readonly atMs: number
  /** By `placeOf`. */
  readonly served: ReadonlyMap<string, Served>
  /** The versions of all flags and segments. */
  readonly versions: ReadonlyMap<string, string>
}

export function placeOf({ namespace, environment, key }: Place): string {
  return `${namespace}/${environment}/${key}`
}

/** Evaluates all flags in all environments for the fixed contexts. */
export function stateOf(ruleset: Ruleset, atMs: number): State {
  const served = new Map<string, Served>()
  const versions = new Map<string, string>()
  for (const namespace of namespaces) {
    for (const { key, version } of ruleset.segments(namespace)) versions.set(`${namespace}/segments/${key}`, version)
    for (const flag of ruleset.flags(namespace)) {
      const { key } = flag
      versions.set(`${namespace}/flags/${key}`, flag.version)
      for (const environment of environments) {
        const compiled = ruleset.find(namespace, environment, key)
        if (!compiled) continue
        const evaluations = contexts.map((context) => compiled.evaluate(context, atMs))
        const read = (name: string) => ruleset.segment(namespace, name)
        const segments = [...findReferencedSegments([flag], environment, read)].map(read)
        served.set(placeOf({ namespace, environment, key }), {
          namespace,
          environment,
          key,
          flag,
          segments,
          evaluations,
        })
      }
    }
  }
  return { atMs, served, versions }
}

/** A place whose users get another value. */
export interface Difference extends Place {
  readonly before: Served | undefined
  readonly after: Served | undefined
  /** The targeting keys of these users. */
  readonly users: readonly string[]
}

/** Returns the places with other values. A missing flag differs from every value. */
export function differencesOf(earlier: State, later: State): readonly Difference[] {
  return [...new Map([...earlier.served, ...later.served])].flatMap(([place, { namespace, environment, key }]) => {
    const [before, after] = [earlier.served.get(place), later.served.get(place)]
    const differing = contexts.filter((_, i) => before?.evaluations[i]?.value !== after?.evaluations[i]?.value)
    const users = [...new Set(differing.map(({ targetingKey }) => targetingKey))]
    return users.length === 0 ? [] : { namespace, environment, key, before, after, users }
  })
}

/** Returns the flags and segments that were written or deleted. */
export function writtenBetween(earlier: State, later: State): readonly string[] {
  const names = new Set([...earlier.versions.keys(), ...later.versions.keys()])
  return [...names].filter((name) => earlier.versions.get(name) !== later.versions.get(name))
}

export function isOff({ flag, evaluations }: Served): boolean {
  // The former key of a flag without an off variation forwards with rules, and then serves nothing.
  if (findRenameTarget(flag) && evaluations.every(({ variation }) => variation === undefined)) return true
  return evaluations.every(({ reason }) => reason === 'DISABLED')
}
