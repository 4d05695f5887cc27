import { parseJson } from '../../base/json/parse-json.ts'
import { type RegisterChange, stampToWallMs } from '../../base/register.ts'
import { type StopName, stopRegisterKey } from '../../base/register-keys.ts'
import { formatInstant } from '../compile/time/instant.ts'
import { defaultEnvironment } from '../model/effective-settings.ts'
import type { EnvironmentSettings } from '../model/model.ts'
import { canBeOn, type Stop, stopActions } from '../model/stop.ts'
import type { StoredRegister } from './stored-register.ts'

/*
 * The stops of a flag form an observed-remove set (docs/decisions/059). Invariants:
 * 1. Each stop has a register of its own, so no other write replaces it. Only a node that has it can delete it.
 * 2. A switch lists in `ends` the stops that its author has seen and was allowed to overrule.
 * 3. While a stop exists, every switch that it covers and that does not overrule it counts as off.
 */

/** The data in a stop's register. */
export interface StopData extends Pick<Stop, 'action' | 'held' | 'by' | 'reason'> {
  /** For a stop of `default`: the environments that had their own switch, and that the author left as they were. */
  readonly except: readonly string[]
  /** Set after a rename has moved the stop. Default: the time of the stamp. */
  readonly at?: string
}

export interface StoredStop extends Stop, Omit<StopData, 'at'>, StopName {
  readonly stamp: string
}

/** A stop together with its effect on the current switches. */
export interface FlagStop extends StoredStop {
  /** True if a later switch of its environment overrules it. Its register then only waits to be deleted. */
  readonly isOverruled: boolean
  /** For a stop of `default`: the environments whose own switch it does not cover. */
  readonly exempt: readonly string[]
}

type Switch = StoredRegister<Pick<EnvironmentSettings, 'enabled' | 'switchSchedule'>>

export const noStops: readonly FlagStop[] = []

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Returns the register for a new stop. Pass `null` to get its tombstone. */
export function createStopRegister(name: StopName, data: StopData | null): RegisterChange {
  return { key: stopRegisterKey(name), value: data && encoder.encode(JSON.stringify({ schema: 1, data })) }
}

/** Returns undefined for a tombstone and for a value that this release cannot read. */
export function readStop(name: StopName, stamp: string, value: Uint8Array | null): StoredStop | undefined {
  if (!value) return undefined
  try {
    const { data } = parseJson(decoder.decode(value)) as { data: StopData }
    const { action, held, by, reason, except, at = formatInstant(stampToWallMs(stamp)) } = data
    if (
      !stopActions.includes(action) ||
      ![at, by ?? '', reason ?? '', ...except].every((text) => typeof text === 'string')
    )
      return undefined
    const { namespace, key, environment, id } = name
    return { namespace, key, environment, id, stamp, at, action, held: held === true, by, reason, except: [...except] }
  } catch {
    return undefined
  }
}

/** Returns the effect of a stop on the switches of an existing flag, which include tombstones. */
export function withEffect(stop: StoredStop, switches: ReadonlyMap<string, Switch>): FlagStop {
  if (stop.action !== 'off') return { ...stop, isOverruled: false, exempt: stop.except }
  const own = switches.get(stop.environment)
  // The tombstone can be from a deletion of the flag, which asks for nothing.
  const isLeftOver = own?.live === false && own.stamp < (switches.get(defaultEnvironment)?.stamp ?? '')
  const others = stop.environment === defaultEnvironment ? [...switches] : []
  const released = others.filter(([name, other]) => name !== defaultEnvironment && overrulesInherited(other, stop))
  return {
    ...stop,
    isOverruled: own !== undefined && !isLeftOver && overrules(own, stop),
    exempt: [...stop.except, ...released.map(([name]) => name)],
  }
}

/** Tombstones and the switches of earlier releases have no list, so the write that they replaced decides. */
function overrules({ ends, live, seen, stamp, data }: Switch, stop: StoredStop): boolean {
  if (ends) return ends.includes(stop.id)
  if (!live) return seen === stop.stamp
  return stamp !== stop.stamp && seen >= stop.stamp && canBeOn(data ?? { enabled: false })
}

function overrulesInherited({ ends, live, stamp }: Switch, stop: StoredStop): boolean {
  return live && (ends ? ends.includes(stop.id) : stamp > stop.stamp)
}

/**
 * Maps each environment whose switch would be on despite a stop to that stop. `findSwitch` returns an environment's own
 * switch, and `names` lists the environments that have one.
 */
export function findOverriddenSwitches(
  stops: readonly FlagStop[],
  names: readonly string[],
  findSwitch: (environment: string) => Switch['data'],
): ReadonlyMap<string, FlagStop> {
  const found = new Map<string, FlagStop>()
  const offs = stops.filter(({ action }) => action === 'off')
  const cover = (environment: string, stop: FlagStop) => {
    const own = findSwitch(environment)
    const inherited = found.has(defaultEnvironment) ? undefined : findSwitch(defaultEnvironment)
    const effective = own ? { ...own, enabled: own.enabled ?? inherited?.enabled ?? false } : inherited
    if (effective && canBeOn(effective)) found.set(environment, stop)
  }
  // First, because the other environments inherit the result.
  for (const stop of offs)
    if (stop.environment === defaultEnvironment && !stop.isOverruled) cover(defaultEnvironment, stop)
  for (const stop of offs) {
    if (stop.environment !== defaultEnvironment) {
      if (!stop.isOverruled) cover(stop.environment, stop)
    } else for (const name of names) if (!stop.exempt.includes(name) && findSwitch(name)) cover(name, stop)
  }
  return found
}
