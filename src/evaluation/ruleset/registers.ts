import type { RegisterChange } from '../../base/register.ts'
import { resourceKey, type StopName, toRegisterKey } from '../../base/register-keys.ts'
import { defaultEnvironment, pickTargeting } from '../model/effective-settings.ts'
import { definitionProperties, pickProperties, switchProperties } from '../model/flag-properties.ts'
import type { FlagDefinition, SegmentDefinition } from '../model/model.ts'
import { canBeOn } from '../model/stop.ts'
import { sameJson } from '../model/values/same-json.ts'
import { withoutUndefined } from '../model/values/well-formed.ts'
import type { Lineage } from './envelope.ts'
import { packData, sealEnvelope } from './envelope.ts'
import { findRequiredSchema } from './find-required-schema.ts'
import { digestStamps, type PartStamps, settingsPart } from './flag-version.ts'

/**
 * A flag consists of several registers, one per independent decision: its definition, and for each environment its
 * switch and its targeting. A segment is one register.
 *
 * A generation is one life of a flag, from its creation to its deletion. Log entries store it as `life`.
 *
 * Different nodes can delete, change and create a flag at the same time, and each register converges to its last write
 * on its own. Therefore each register names its life: `birth`, the stamp of the creation ('' means the register's own
 * stamp; all registers of a creation share one), and `ended`, the stamp up to which lives were over, as far as the
 * author knew. Every node draws the same conclusions from the registers:
 *
 * - A register is void if its birth is not after the newest `ended` of any register of the flag. Rules that one node
 *   edits while another deletes and creates the flag again do not appear in the new flag.
 * - A flag exists if its definition, default switch and default targeting are live. A partial change that is concurrent
 *   with a deletion does not restore half of the flag.
 * - Registers of two concurrent creations are not void. The last write to each register wins.
 * - If a void register wins, the value that it replaced is lost. A void switch means off, a void targeting serves
 *   nothing. A void definition still counts, so that a new flag cannot vanish. All three are reported as issues.
 */
export interface Generation {
  /** Stamp of the creation, or '' during the creation. */
  readonly birth: string
  /** Lives with a birth up to this stamp are over. '' if there were none. */
  readonly ended: string
  /** The current registers of the flag. Missing for segments and for entries of version 0.1.0. */
  readonly parts?: PartStamps
  /** Its other registers: deleted ones, and those of an earlier life. */
  readonly gone?: PartStamps
  /** The stamps of the stops that override switches, by environment. Missing in entries up to version 0.4.0. */
  readonly overriding?: Readonly<Record<string, string>>
}

/** The generation of a write (see `Ruleset.generation`) and its author. */
export interface Authorship extends Generation {
  /** Name of the author. */
  readonly by?: string
  /** See `digestUnchanged`. Required if the write does not include all registers of the flag. */
  readonly others?: string
  /** The stops that the written switches overrule, if they can be on. */
  readonly ends?: readonly Pick<StopName, 'environment' | 'id'>[]
  /** Parts that are written even if they do not change, such as `switch|default`. */
  readonly rewritten?: readonly string[]
  /** True if no person has chosen the new targeting, which then loses to every concurrent write. */
  readonly isAutomatic?: boolean
  /** Returns the lineage of a changed part. */
  readonly traceLineage?: (part: string) => Lineage | undefined
}

/** Returns all registers of a flag. The same write must delete all others. */
export function splitFlag(definition: FlagDefinition, authorship: Authorship): RegisterChange[] {
  return encode(
    keyOfFlag(definition),
    flagData(definition),
    authorship.parts ? { ...authorship, parts: {} } : authorship,
  )
}

/** Returns the registers that differ between two definitions of a flag. Deletes those of removed environments. */
export function diffFlagRegisters(
  before: FlagDefinition,
  after: FlagDefinition,
  authorship: Authorship,
): RegisterChange[] {
  const former = flagData(before)
  const next = flagData(after)
  for (const environment of Object.keys(after.environments ?? {})) {
    const [onOff, targeting] = [settingsPart('switch', environment), settingsPart('targeting', environment)]
    if (!sameJson(next.get(targeting), {})) continue
    // A switch already names its environment, and an empty targeting would replace a concurrent one.
    if (next.has(onOff) && !former.has(targeting)) next.delete(targeting)
    else if (former.has(onOff) && !next.has(onOff)) former.delete(targeting)
  }
  for (const part of authorship.rewritten ?? []) if (next.has(part)) former.delete(part)
  return encode(keyOfFlag(after), differences(former, next), authorship)
}

/** Returns the keys of all registers of a flag. */
export function flagRegisterKeys(definition: FlagDefinition): string[] {
  return Array.from(flagData(definition).keys(), (part) => toRegisterKey(keyOfFlag(definition), part))
}

export function splitSegment(definition: SegmentDefinition, authorship: Authorship): RegisterChange[] {
  return encode(keyOfSegment(definition), segmentData(definition), authorship)
}

export function diffSegmentRegisters(
  before: SegmentDefinition,
  after: SegmentDefinition,
  authorship: Authorship,
): RegisterChange[] {
  return encode(keyOfSegment(after), differences(segmentData(before), segmentData(after)), authorship)
}

export function segmentRegisterKeys(definition: Pick<SegmentDefinition, 'namespace' | 'key'>): string[] {
  return [keyOfSegment(definition)]
}

function keyOfFlag({ namespace, key }: Pick<FlagDefinition, 'namespace' | 'key'>): string {
  return resourceKey('flag', namespace, key)
}

function keyOfSegment({ namespace, key }: Pick<SegmentDefinition, 'namespace' | 'key'>): string {
  return resourceKey('segment', namespace, key)
}

/** Maps the `partName` of each register to its data. */
type RegisterData = Map<string, object>

function flagData(definition: FlagDefinition): RegisterData {
  const { environments = {} } = definition
  const data: RegisterData = new Map()
  data.set('definition', pickProperties(definition, definitionProperties))
  data.set(settingsPart('switch', defaultEnvironment), pickProperties(definition, switchProperties))
  data.set(settingsPart('targeting', defaultEnvironment), pickTargeting(definition))
  for (const [environment, settings] of Object.entries(environments)) {
    const ownSwitch = pickProperties(settings, switchProperties)
    if (Object.keys(ownSwitch).length > 0) data.set(settingsPart('switch', environment), ownSwitch)
    // Written even if it is empty, because it shows that the flag names this environment.
    data.set(settingsPart('targeting', environment), pickTargeting(settings))
  }
  return data
}

function segmentData({ description, included, excluded, if: condition }: SegmentDefinition): RegisterData {
  return new Map([['', { description, included, excluded, if: condition }]])
}

/** Returns the parts that differ, and null for those that only `before` has. */
function differences(before: RegisterData, after: RegisterData): ReadonlyMap<string, object | null> {
  const changed = new Map<string, object | null>()
  for (const [part, content] of after) if (!sameJson(before.get(part), content)) changed.set(part, content)
  for (const part of before.keys()) if (!after.has(part)) changed.set(part, null)
  return changed
}

/** Encodes the registers of one write to a resource. Null deletes a register. */
function encode(
  resource: string,
  contents: ReadonlyMap<string, object | null>,
  authorship: Authorship,
): RegisterChange[] {
  const { birth, ended, by, ends = [], others = digestUnchanged(authorship, contents) } = authorship
  return Array.from(contents, ([part, data]) => {
    const key = toRegisterKey(resource, part)
    if (data === null) return { key, value: null }
    const overruled = part.startsWith('switch|') ? { ends: canBeOn(data) ? listStopIds(part, ends) : [] } : undefined
    const envelope = {
      schema: findRequiredSchema(data),
      birth,
      ended,
      ...authorship.traceLineage?.(part),
      by,
      others,
      ...overruled,
    }
    return { key, value: sealEnvelope({ ...envelope, ...packData(withoutUndefined(data)) }) }
  })
}

/** Returns the ids of the stops that can cover a switch: those of its environment and of `default`. */
function listStopIds(part: string, stops: NonNullable<Authorship['ends']>): readonly string[] {
  const covers = (environment: string) =>
    environment === defaultEnvironment || settingsPart('switch', environment) === part
  return stops.filter(({ environment }) => covers(environment)).map(({ id }) => id)
}

/**
 * Returns the digest of the registers that a write does not change, for `computeVersion`. `written` maps the `partName`
 * of each changed register to its data, or to null for a deletion.
 */
export function digestUnchanged({ parts }: Generation, written: ReadonlyMap<string, unknown>): string | undefined {
  if (!parts) return undefined
  const stamps = new Map(Object.entries(parts))
  for (const [part, value] of written) {
    if (value === null) stamps.delete(part)
    else stamps.set(part, '')
  }
  return digestStamps(stamps)
}
