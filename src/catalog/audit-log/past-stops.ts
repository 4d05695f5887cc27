import { resourceKey, toRegisterKey } from '../../base/register-keys.ts'
import { settingsPart } from '../../evaluation/ruleset/flag-version.ts'
import type { Generation } from '../../evaluation/ruleset/registers.ts'
import type { RegisterValue } from '../../evaluation/ruleset/ruleset.ts'
import { createStopRegister } from '../../evaluation/ruleset/stops.ts'
import type { LogEntry } from './log-entry.ts'

export interface PastFlag {
  readonly namespace: string
  readonly key: string
  /** The registers of the flag at the given time, by key. */
  readonly registers: ReadonlyMap<string, RegisterValue>
  /** The changes after that time. */
  readonly since: readonly LogEntry[]
  readonly current: Generation
}

/**
 * Returns a register for each stop that overrode a switch at an earlier time. The log does not show when stops end.
 * But an override lasts until a write of the flag, and each write logs the overrides that it found. So a later entry
 * or the current flag names each such stop, together with the switch that it overrode.
 */
export function overridingStops({ namespace, key, registers, since, current }: PastFlag): RegisterValue[] {
  const later = new Set<string>(since.map(({ version }) => version))
  const switchKey = (environment: string) =>
    toRegisterKey(resourceKey('flag', namespace, key), settingsPart('switch', environment))
  // Each of these stops covers only its own environment.
  const except = registers
    .keys()
    .filter((name) => name.startsWith(switchKey('')))
    .map((name) => name.slice(switchKey('').length))
    .toArray()
  return [...since.map(({ life }) => life), current].flatMap((life) =>
    Object.entries(life?.overriding ?? {}).flatMap(([environment, stamp]) => {
      const part = settingsPart('switch', environment)
      const overridden = life?.parts?.[part] ?? life?.gone?.[part] ?? ''
      // Anyone with the mesh key could forge an entry of any shape.
      if (typeof stamp !== 'string' || later.has(stamp) || later.has(overridden)) return []
      // A deleted switch is missing if its entry has expired.
      if ((registers.get(switchKey(environment))?.stamp ?? overridden) !== overridden) return []
      const name = { namespace, key, environment, id: `past-${environment}` }
      return { ...createStopRegister(name, { action: 'off', held: false, except }), stamp }
    }),
  )
}
