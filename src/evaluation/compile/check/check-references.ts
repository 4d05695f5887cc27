import type { InputIssue } from '../../../base/errors.ts'
import {
  documentReferencesCheckedMax,
  evaluationStepsMax,
  referenceDepthMax,
  referencesCheckedMax,
} from '../../../base/limits.ts'
import { isAvailableToBrowsers } from '../../model/available-to.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../model/effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from '../../model/model.ts'
import {
  collectFlagReferences,
  collectSegmentReferences,
  findAncestors,
  findReachable,
  noReferences,
  ReferenceChains,
  type References,
} from '../../model/references.ts'
import {
  checkStepLimit,
  countReachableSegmentSteps,
  countSegmentSteps,
  countStepsWithReferences,
  countTargetingSteps,
  type ReferenceSource,
  storedStepsMax,
} from '../conditions/steps.ts'
import { findNewIssues } from './edited-flag.ts'

/** The stored flags and segments that a write leaves unchanged. */
export interface Existing {
  flag(namespace: string, key: string): FlagDefinition | undefined
  segment(namespace: string, key: string): SegmentDefinition | undefined
}

/**
 * Checks that all references exist, in the ruleset or in the new definitions, and that no chain is circular or too
 * long. Paths start with `flags[i]` or `segments[i]`.
 */
export function checkReferences(
  existing: Existing,
  flags: readonly FlagDefinition[],
  segments: readonly SegmentDefinition[],
): InputIssue[] {
  return [...checkEach(existing, flags, segments)].flatMap(({ kind, index, faults }) =>
    faults.map((issue) => ({ ...issue, path: `${kind}s[${index}].${issue.path}` })),
  )
}

/** A checked definition. */
export interface Checked {
  readonly kind: 'flag' | 'segment'
  /** Its position among the flags or segments. */
  readonly index: number
  /** Paths are relative to the definition. */
  readonly faults: readonly InputIssue[]
  /** The most steps that an evaluation takes in any environment. */
  readonly steps: number
}

/** Yields only new issues, skipping those already present in the definitions that `flags` and `segments` replace. */
export function* checkEdits(
  existing: Existing,
  stored: Existing,
  flags: readonly FlagDefinition[],
  segments: readonly SegmentDefinition[],
): Generator<Checked> {
  for (const checked of checkEach(existing, flags, segments)) {
    const { namespace, key } = (checked.kind === 'flag' ? flags : segments)[checked.index] as SegmentDefinition
    const flag = stored.flag(namespace, key)
    const segment = stored.segment(namespace, key)
    const before = () =>
      [
        ...checkEach(
          stored,
          checked.kind === 'flag' && flag ? [flag] : [],
          checked.kind === 'segment' && segment ? [segment] : [],
        ),
      ].flatMap((one) => one.faults)
    yield { ...checked, faults: findNewIssues(checked.faults, before) }
  }
}

/**
 * Yields after each definition, so that the caller can pause. Rejects the remaining definitions after
 * `documentReferencesCheckedMax` references.
 */
function* checkEach(
  existing: Existing,
  flags: readonly FlagDefinition[],
  segments: readonly SegmentDefinition[],
): Generator<Checked> {
  const known = overlay(existing, flags, segments)
  let left = documentReferencesCheckedMax
  for (const [index, flag] of flags.entries()) {
    const around = new KnownDefinitions(known, flag.namespace, storedStepsMax)
    const faults = left > 0 ? flagIssues(around, flag) : [tooLargeDocument]
    left -= around.looked
    yield { kind: 'flag', index, faults, steps: around.stepsFound }
  }
  for (const [index, segment] of segments.entries()) {
    const around = new KnownDefinitions(known, segment.namespace, storedStepsMax)
    const faults = left > 0 ? segmentIssues(around, segment) : [tooLargeDocument]
    left -= around.looked
    yield { kind: 'segment', index, faults, steps: around.stepsFound }
  }
}

/** Checks one flag. Paths are relative to it. */
export function checkFlagReferences(existing: Existing, flag: FlagDefinition): InputIssue[] {
  if (isPlain(flag)) return tooManySteps(countTargetingSteps(flag))
  return flagIssues(new KnownDefinitions(overlay(existing, [flag], []), flag.namespace), flag)
}

/** Checks one segment. Paths are relative to it. */
export function checkSegmentReferences(existing: Existing, segment: SegmentDefinition): InputIssue[] {
  return segmentIssues(new KnownDefinitions(overlay(existing, [], [segment]), segment.namespace), segment)
}

function overlay(
  existing: Existing,
  flags: readonly FlagDefinition[],
  segments: readonly SegmentDefinition[],
): Existing {
  const name = ({ namespace, key }: { namespace: string; key: string }) => `${namespace}|${key}`
  const newFlags = new Map(flags.map((flag) => [name(flag), flag]))
  const newSegments = new Map(segments.map((segment) => [name(segment), segment]))
  return {
    flag: (namespace, key) => newFlags.get(name({ namespace, key })) ?? existing.flag(namespace, key),
    segment: (namespace, key) => newSegments.get(name({ namespace, key })) ?? existing.segment(namespace, key),
  }
}

/** Returns whether a flag has neither references nor environments. Most flags are plain, and need few checks. */
function isPlain(flag: FlagDefinition): boolean {
  return !flag.environments && collectFlagReferences(flag) === noReferences
}

function flagIssues(around: KnownDefinitions, flag: FlagDefinition): InputIssue[] {
  if (isPlain(flag)) return around.stepsIssues(countTargetingSteps(flag))
  const issues = new Map<string, InputIssue>()
  for (const environment of environmentsAround(around, flag)) {
    for (const issue of checkEnvironment(environment, flag, around)) issues.set(`${issue.path} ${issue.message}`, issue)
    if (around.exhausted) return [{ path: '', message: tooManyReferences }]
  }
  return [...issues.values(), ...prerequisiteVariationIssues(around, flag), ...availabilityIssues(around, flag)]
}

const tooManyReferences = `has so many references that checking them takes more than ${referencesCheckedMax} steps: use fewer`

const tooLargeDocument: InputIssue = {
  path: '',
  message: `was not checked, because the references of the previous items took more than ${documentReferencesCheckedMax} steps. Split the document`,
}

function checkEnvironment(environment: string, flag: FlagDefinition, around: KnownDefinitions): InputIssue[] {
  const { targeting, locate } = getEffectiveSettings(flag, environment)
  const references = collectFlagReferences(targeting, locate)
  const issues: InputIssue[] = []
  for (const [key, path] of references.segments) {
    if (!around.segment(key)) issues.push({ path, message: `refers to the segment "${key}", which does not exist` })
  }
  const next = (key: string) => around.references(key, environment).flags.keys()
  const missing = (key: string) => (around.has(key) ? '' : `refers to the flag "${key}", which does not exist`)
  issues.push(...chainIssues('flag', flag.key, references.flags, next, missing))
  return [
    ...issues,
    ...around.stepsIssues(countStepsWithReferences(targeting, around.createReferenceSource(environment))),
  ]
}

function tooManySteps(steps: number, most = evaluationStepsMax): InputIssue[] {
  const message = checkStepLimit(steps, most)
  return message === '' ? [] : [{ path: '', message, excess: steps - most }]
}

/**
 * Returns the environments to check. If flags inherit differently, a reference can be circular in an environment that
 * only one of them names.
 */
function environmentsAround(around: KnownDefinitions, flag: FlagDefinition): ReadonlySet<string> {
  const environments = new Set([defaultEnvironment])
  const visit = (definition: FlagDefinition | undefined): string[] => {
    const own = [defaultEnvironment, ...ownReferencing(definition)]
    for (const environment of own) environments.add(environment)
    return definition ? own.flatMap((name) => [...around.collectReferences(definition, name).flags.keys()]) : []
  }
  findReachable(visit(flag), (key) => visit(around.flag(key)))
  return environments
}

/** Returns the environments in which a flag has references of its own. */
function ownReferencing(definition: FlagDefinition | undefined): string[] {
  return Object.entries(definition?.environments ?? {}).flatMap(([name, { rules, prerequisites }]) =>
    rules || prerequisites ? [name] : [],
  )
}

/** The definitions around a flag. Caches lookups and counts them, because their number depends on user input. */
class KnownDefinitions {
  readonly #known: Existing
  readonly #namespace: string
  readonly #references = new Map<FlagDefinition, Map<string, References>>()
  /**
   * Maximum steps of an evaluation. Documents can contain flags from other meshes, which may exceed the limit for new
   * flags.
   */
  readonly #stepsMax: number
  #stepsFound = 0
  #looked = 0

  constructor(known: Existing, namespace: string, stepsMax = evaluationStepsMax) {
    this.#stepsMax = stepsMax
    this.#known = known
    this.#namespace = namespace
  }

  /** True if the limit of references is reached. Later results are then incomplete. */
  get exhausted(): boolean {
    return this.#looked > referencesCheckedMax
  }

  get looked(): number {
    return this.#looked
  }

  /** The largest number that `stepsIssues` has received. */
  get stepsFound(): number {
    return this.#stepsFound
  }

  stepsIssues(steps: number): InputIssue[] {
    this.#stepsFound = Math.max(this.#stepsFound, steps)
    return tooManySteps(steps, this.#stepsMax)
  }

  has(key: string): boolean {
    return this.named(key) !== undefined
  }

  /** Returns a directly referenced flag, which is already counted. */
  named(key: string): FlagDefinition | undefined {
    return this.#known.flag(this.#namespace, key)
  }

  flag(key: string): FlagDefinition | undefined {
    this.#looked++
    return this.exhausted ? undefined : this.#known.flag(this.#namespace, key)
  }

  segment(key: string): SegmentDefinition | undefined {
    this.#looked++
    return this.#known.segment(this.#namespace, key)
  }

  references(key: string, environment: string): References {
    const definition = this.flag(key)
    return definition ? this.collectReferences(definition, environment) : noReferences
  }

  collectReferences(definition: FlagDefinition, environment: string): References {
    const inForce = ownReferencing(definition).includes(environment) ? environment : defaultEnvironment
    const byEnvironment = this.#references.get(definition) ?? new Map<string, References>()
    this.#references.set(definition, byEnvironment)
    const found =
      byEnvironment.get(inForce) ?? collectFlagReferences(getEffectiveSettings(definition, inForce).targeting)
    byEnvironment.set(inForce, found)
    this.#looked += found.flags.size
    return found
  }

  createReferenceSource(environment: string): ReferenceSource {
    return {
      flag: (key) => {
        const definition = this.flag(key)
        return definition && getEffectiveSettings(definition, environment).targeting
      },
      segment: (key) => this.segment(key),
    }
  }
}

function segmentIssues(around: KnownDefinitions, segment: SegmentDefinition): InputIssue[] {
  const find = (key: string) => around.segment(key)
  const next = (key: string) => {
    const definition = find(key)
    return definition ? collectSegmentReferences(definition).segments.keys() : []
  }
  const references = collectSegmentReferences(segment).segments
  const missing = (key: string) => (find(key) ? '' : `refers to the segment "${key}", which does not exist`)
  const issues = chainIssues('segment', segment.key, references, next, missing)
  const steps = countSegmentSteps(segment) + countReachableSegmentSteps(references.keys(), { segment: find })
  return [...issues, ...around.stepsIssues(steps)]
}

/**
 * Reports references that are missing, lead back to `self`, or form too long a chain. `references` contains their
 * paths.
 */
function chainIssues(
  kind: string,
  self: string,
  references: ReadonlyMap<string, string>,
  next: (key: string) => Iterable<string>,
  missing: (key: string) => string,
): InputIssue[] {
  if (references.size === 0) return []
  const chains = new ReferenceChains(next)
  const endless = [...references.keys()].some((key) => chains.isEndless(key))
  const leadingBack = endless ? findAncestors(self, references.keys(), next) : new Set<string>()
  return [...references].flatMap(([key, path]) => {
    const message =
      missing(key) ||
      (leadingBack.has(key) && `refers to the ${kind} "${key}", which refers back to this one`) ||
      (chains.isEndless(key) &&
        `refers to the ${kind} "${key}", whose references are deeper than ${referenceDepthMax} levels`)
    return message ? [{ path, message }] : []
  })
}

function prerequisiteVariationIssues(around: KnownDefinitions, flag: FlagDefinition): InputIssue[] {
  const holders = [
    { at: '', targeting: flag },
    ...Object.entries(flag.environments ?? {}).map(([name, targeting]) => ({ at: `environments.${name}.`, targeting })),
  ]
  return holders.flatMap(({ at, targeting }) =>
    (targeting.prerequisites ?? []).flatMap(({ flag: key, variations }, index) => {
      const named = around.named(key)
      return variations.flatMap((variation, place) => {
        if (!named || Object.hasOwn(named.variations, variation)) return []
        return [
          {
            path: `${at}prerequisites[${index}].variations[${place}]`,
            message: `"${variation}" is not a variation of the flag "${key}"`,
          },
        ]
      })
    }),
  )
}

/** Pages evaluate with their own ruleset, so it must contain everything that their flags refer to. */
function availabilityIssues(around: KnownDefinitions, flag: FlagDefinition): InputIssue[] {
  if (!isAvailableToBrowsers(flag)) return []
  const environments = [defaultEnvironment, ...ownReferencing(flag)]
  const named = environments.flatMap((environment) => {
    const { targeting, locate } = getEffectiveSettings(flag, environment)
    return [...collectFlagReferences(targeting, locate).flags]
  })
  return [...new Map(named)].flatMap(([key, path]) => {
    const other = around.named(key)
    if (!other || isAvailableToBrowsers(other)) return []
    const message = `refers to the flag "${key}", which is for servers only. Set availableTo to ["server"] here too`
    return [{ path, message }]
  })
}
