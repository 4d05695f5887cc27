import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { computeCurrentWeights, isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import { isAvailableToBrowsers } from '../../../evaluation/model/available-to.ts'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import { isCompared } from '../../../evaluation/model/is-compared.ts'
import type {
  Condition,
  Flag,
  Prerequisite,
  Rollout,
  SegmentDefinition,
  Serve,
} from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { type Variations, weightWithoutSubject } from '../../../evaluation/model/without-subject.ts'
import type { ExportSource } from '../../../formats/export-source.ts'
import { Inexpressible } from '../../../formats/inexpressible.ts'
import { type Case, overrideCases } from '../../../formats/override-cases.ts'
import {
  ClauseWriter,
  createExistsClause,
  exportSegment,
  locateAttribute,
  type SegmentExport,
} from './export-conditions.ts'
import type { Clause, ExportedFlag, ExportedSegment, Served } from './export-document.ts'
import { partsPerBasisPoint } from './launchdarkly-conditions.ts'

/** A flag in LaunchDarkly's format, with all segments that its evaluation needs. */
export interface FlagExport {
  readonly flag: ExportedFlag
  readonly segments: ReadonlyMap<string, ExportedSegment>
}

/** Matches contexts with a subject. */
const hasSubject: Condition = { attribute: 'targetingKey', op: 'exists' }

/**
 * Translates a flag to LaunchDarkly's format, with the same results in every server SDK. Returns a text with the reason
 * if there is no equivalent.
 */
export function exportFlag(flag: Flag, environment: string, source: ExportSource): FlagExport | string {
  try {
    const settings = getEffectiveSettings(flag, environment)
    const writer = new ClauseWriter()
    const isOn = isOnAt(settings, source.nowMs)
    const decision = isOn ? exportDecision(flag, environment, writer, source) : undefined
    const off = isOn && !decision ? undefined : settings.targeting.offVariation
    const isForClients = isAvailableToBrowsers(flag)
    const exported: ExportedFlag = {
      key: flag.key,
      salt: decision?.salt ?? flag.key,
      on: decision !== undefined,
      deleted: false,
      variations: Object.values(flag.variations),
      offVariation: off === undefined ? null : Object.keys(flag.variations).indexOf(off),
      targets: [],
      contextTargets: [],
      prerequisites: decision?.prerequisites ?? [],
      rules: decision?.rules ?? [],
      fallthrough: decision?.fallthrough ?? { variation: 0 },
      clientSide: isForClients,
      clientSideAvailability: { usingEnvironmentId: isForClients, usingMobileKey: isForClients },
      trackEvents: false,
      trackEventsFallthrough: decision?.trackEventsFallthrough ?? false,
      debugEventsUntilDate: null,
    }
    return { flag: exported, segments: collectSegments(writer, source) }
  } catch (error) {
    if (error instanceof Inexpressible) return error.message
    throw error
  }
}

type Decision = Pick<ExportedFlag, 'salt' | 'prerequisites' | 'rules' | 'fallthrough' | 'trackEventsFallthrough'>

/** Returns what decides while the flag is on, or undefined if all contexts get the default value of the caller. */
function exportDecision(
  flag: Flag,
  environment: string,
  writer: ClauseWriter,
  source: ExportSource,
): Decision | undefined {
  const { nowMs } = source
  const { targeting } = getEffectiveSettings(flag, environment)
  const { overrides = {}, rules = [], fallthrough, offVariation, prerequisites = [] } = targeting
  const names = Object.keys(flag.variations)
  const compared = (condition: Condition, serve: Serve) => {
    const trackEvents = 'rollout' in serve && isCompared(serve.rollout, flag.experiment)
    return listCases(condition, serve, { ...flag, offVariation }, nowMs).map((one) => ({ ...one, trackEvents }))
  }
  const cases = [
    ...overrideCases(overrides, offVariation).map((one) => ({ ...withTypes(one), trackEvents: false })),
    ...rules.flatMap((rule) => compared(rule.if, rule.serve)),
  ]
  if (!fallthrough) {
    if (cases.length + prerequisites.length === 0) return undefined
    throw new Inexpressible('it serves no variation to other contexts')
  }
  const salts = new FlagSalt(flag.key)
  const all = [...cases, ...compared({ all: [] }, fallthrough)].flatMap(({ if: condition, serve, trackEvents }) => {
    const clauses = writer.toClauses(condition)
    return servedBy(serve, names, salts, nowMs).map(({ served, where }) => ({
      served,
      trackEvents,
      clauses: [...clauses, ...where],
    }))
  })
  // The last case has no condition.
  const others = all.pop() as (typeof all)[number]
  return {
    salt: salts.salt,
    prerequisites: prerequisites.map((one) => exportPrerequisite(one, environment, source)),
    rules: all.map(({ clauses, trackEvents, served }, index) => ({
      id: String(index),
      clauses,
      trackEvents,
      ...served,
    })),
    fallthrough: others.served,
    trackEventsFallthrough: others.trackEvents,
  }
}

/** The salt that all rollouts of a flag share. */
class FlagSalt {
  readonly #flagKey: string
  #salt: string | undefined

  constructor(flagKey: string) {
    this.#flagKey = flagKey
  }

  get salt(): string {
    return this.#salt ?? this.#flagKey
  }

  /** Returns the seed of a rollout, or undefined if it uses the salt of the flag. Throws Inexpressible. */
  parseSeed(salt = `${this.#flagKey}.${this.#flagKey}`): number | undefined {
    if (/^-?[1-9]\d{0,8}$/.test(salt)) return Number(salt)
    const own = salt.startsWith(`${this.#flagKey}.`) ? salt.slice(this.#flagKey.length + 1) : undefined
    if (own === undefined) throw new Inexpressible('its rollout has the salt of another flag')
    this.#salt ??= own
    if (own !== this.#salt) throw new Inexpressible('its rollouts have different salts')
    return undefined
  }
}

/**
 * Returns what a case serves. An SDK can have the attribute of a rollout in several places. Each place then becomes a
 * case, and the first one with a value applies.
 */
function servedBy(
  serve: Serve,
  names: readonly string[],
  salts: FlagSalt,
  nowMs: number,
): readonly { readonly served: Served; readonly where: readonly Clause[] }[] {
  if ('variation' in serve) return [{ served: { variation: names.indexOf(serve.variation) }, where: [] }]
  if (!('rollout' in serve)) throw new Inexpressible('it serves by an expression')
  const { bucketBy = 'targetingKey', salt } = serve.rollout
  const seed = salts.parseSeed(salt)
  const variations = computeCurrentWeights(serve.rollout, nowMs).map(({ variation, weight }) => {
    return { variation: names.indexOf(variation), weight: Math.round(weight * partsPerBasisPoint) }
  })
  const places = locateAttribute(String(bucketBy))
  return places.map(({ contextKind, attribute }, index) => {
    const rollout = { contextKind, bucketBy: attribute, ...(seed !== undefined && { seed }), variations }
    return {
      served: { rollout },
      where: index < places.length - 1 ? [createExistsClause({ contextKind, attribute })] : [],
    }
  })
}

/** An override names values as text. The attribute can also be a number or a boolean. */
function withTypes({ if: condition, serve }: Case): Case {
  const { attribute, values = [] } = condition as Extract<Condition, { attribute: string }>
  const typed = values.flatMap((value) => {
    if (value === '') return []
    if (value === 'true' || value === 'false') return [value === 'true']
    return [String(Number(value)) === value && Number.isFinite(Number(value)) ? Number(value) : value]
  })
  return { if: typed.length === 0 ? { any: [] } : { attribute, op: 'in', values: typed }, serve }
}

/**
 * Returns what a condition serves. A rollout of another algorithm must serve one variation to all subjects. It becomes
 * two cases if contexts without a subject get another variation.
 */
function listCases(condition: Condition, serve: Serve, flag: Variations, nowMs: number): readonly Case[] {
  if (!('rollout' in serve)) return [{ if: condition, serve }]
  const { rollout } = serve
  if ((rollout.coverage ?? bucketsCount) < bucketsCount || isMoving(rollout, nowMs))
    throw new Inexpressible('its rollout has a gradual schedule or a coverage')
  if (rollout.algorithm === 'launchdarkly') return [{ if: condition, serve }]
  const weights = computeCurrentWeights(rollout, nowMs)
  const [only, ...others] = weights.filter(({ weight }) => weight > 0)
  const withoutSubject = weightWithoutSubject(weights, flag)
  if (!only || !withoutSubject || others.length > 0 || (rollout.algorithm ?? 'flags') !== 'flags')
    throw new Inexpressible('its rollout does not use the algorithm "launchdarkly"')
  const toOthers = { if: condition, serve: { variation: withoutSubject.variation } }
  if (only.variation === withoutSubject.variation) return [toOthers]
  if ((rollout.bucketBy ?? 'targetingKey') !== 'targetingKey')
    throw new Inexpressible('its rollout treats contexts without a subject differently')
  return [{ if: { all: [condition, hasSubject] }, serve: { variation: only.variation } }, toOthers]
}

function isMoving({ curve, schedule = [] }: Rollout, nowMs: number): boolean {
  const atMs = (index: number) => parseInstant(schedule.at(index)?.at ?? '') ?? Number.POSITIVE_INFINITY
  return curve === 'linear' && atMs(0) <= nowMs && nowMs < atMs(-1)
}

/** In LaunchDarkly, a flag that is off never satisfies a prerequisite. */
function exportPrerequisite(
  { flag: key, variations, enabled }: Prerequisite,
  environment: string,
  source: ExportSource,
) {
  const parent = source.flag(key)
  if (!parent) throw new Inexpressible(`there is no flag "${key}", which it depends on`)
  const [only, ...others] = variations
  if (only === undefined || others.length > 0) throw new Inexpressible(`it depends on several variations of "${key}"`)
  const settings = getEffectiveSettings(parent, environment)
  const canBeOff = settings.switchSchedule.length > 0 || !settings.enabled
  if (!enabled && canBeOff && only === settings.targeting.offVariation)
    throw new Inexpressible(`it depends on the off variation of "${key}", which LaunchDarkly ignores while it is off`)
  return { key, variation: Object.keys(parent.variations).indexOf(only) }
}

/** Cached, because many flags refer to the same segment, and SDKs receive only changed ones. */
const ofSegments = new WeakMap<SegmentDefinition, SegmentExport | Inexpressible>()

function getSegmentExport(segment: SegmentDefinition): SegmentExport {
  let made = ofSegments.get(segment)
  if (!made) {
    try {
      made = exportSegment(segment)
    } catch (error) {
      if (!(error instanceof Inexpressible)) throw error
      made = new Inexpressible(`the segment "${segment.key}" has no equivalent: ${error.message}`)
    }
    ofSegments.set(segment, made)
  }
  if (made instanceof Inexpressible) throw made
  return made
}

/** Returns the generated segments, and those of the user with all that they refer to. */
function collectSegments({ generated, references }: ClauseWriter, source: ExportSource): Map<string, ExportedSegment> {
  const segments = new Map(generated)
  const wanted = new Set(references)
  // The loop includes the entries that it adds.
  for (const key of wanted) {
    const definition = source.segment(key)
    if (!definition) throw new Inexpressible(`there is no segment "${key}"`)
    const made = getSegmentExport(definition)
    for (const [name, one] of made.generated) {
      if (source.segment(name) && (source.isSegmentUsed?.(name) ?? true))
        throw new Inexpressible(`the segment "${key}" has a percentage with the salt of the segment "${name}"`)
      segments.set(name, one)
    }
    segments.set(key, made.segment)
    for (const other of made.references) wanted.add(other)
  }
  return segments
}
