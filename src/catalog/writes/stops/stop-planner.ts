import type { Now } from '../../../base/clock.ts'
import type { RegisterChange } from '../../../base/register.ts'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listOverridingEnvironments,
} from '../../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import type { LoggedStop } from '../../../evaluation/model/stop.ts'
import { settingsPart } from '../../../evaluation/ruleset/flag-version.ts'
import type { Authorship } from '../../../evaluation/ruleset/registers.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import { createStopRegister, type FlagStop, type StopData } from '../../../evaluation/ruleset/stops.ts'
import type { ResourceChange } from '../../model/resource-change.ts'
import type { WriteOptions } from '../write-options.ts'
import { hasOwnSwitch } from './check-stops.ts'
import { findStops } from './find-stops.ts'
import { decideVerdict, findIntent, isLaterStop, type SwitchIntent } from './intent.ts'
import { withFormerPercentages } from './percentages.ts'

/** What a write of a flag does to its stops. */
export interface StopPlan extends Pick<Authorship, 'ends' | 'rewritten'> {
  /** New stops, and the tombstones of those that end. */
  readonly registers: readonly RegisterChange[]
  /** The new stops for the audit log. Missing if there are none. */
  readonly logged?: readonly LoggedStop[]
}

/** Plans the stops for a change that has passed `checkStops`. */
export type PlanStops = (change: ResourceChange, options: WriteOptions) => StopPlan

export interface StopPlannerDeps {
  readonly ruleset: Pick<Ruleset, 'environment' | 'overridden' | 'stops'>
  readonly now: () => Now
  readonly newId: () => string
  readonly sha256: (text: string) => string
}

const unaffected: StopPlan = { registers: [] }

export function createStopPlanner({ ruleset, now, newId, sha256 }: StopPlannerDeps): PlanStops {
  return (change, options) => {
    if (change.kind !== 'flag' || !change.after) return unaffected
    const { namespace, key } = change
    const before = change.before as FlagDefinition | null
    const after = change.after as FlagDefinition
    const nowMs = now().wallMs
    const intent = findIntent(options, change)
    const target = before && findRenameTarget(before) === undefined ? findRenameTarget(after) : undefined
    // A rollback or an import makes the flag a former key. Only a held or later stop may pass to the other flag.
    if (target !== undefined && !options.getIntent?.({ namespace, key: target })?.takesStopsOf?.includes(key)) {
      const plain = ruleset.stops(namespace, key).filter((stop) => !stop.held && !isLaterStop(options, stop))
      return { ends: plain, registers: plain.map((stop) => createStopRegister(stop, null)) }
    }
    const stops = findStops(ruleset.stops, before, after, intent)
    // Flags start out off in a new environment, which does not count as a switch-off.
    const isInUse = (name: string) => intent?.isDirect || ruleset.environment(namespace, name) === name
    const requested = before ? requestedStops({ before, after, intent, nowMs }, isInUse) : []
    if (stops.length + requested.length === 0) return unaffected

    const replaced = new Set<FlagStop>()
    const added = requested.map(({ environment, action, held }) => {
      const earlier = stops.filter((stop) => stop.environment === environment && stop.action === action)
      const superseded = earlier.filter((stop) => held || !stop.held)
      for (const stop of superseded) replaced.add(stop)
      const except = environment === defaultEnvironment ? leftAlone(after, superseded) : []
      const data: StopData = { action, held, by: options.actor.name, reason: options.reason, except }
      // Hashing keeps a caller from picking the ID of someone else's stop.
      const origin = [options.stopId, options.actor.id, namespace, key, environment, action, held]
      const id = options.stopId ? sha256(JSON.stringify(origin)).slice(0, 16) : newId()
      return { namespace, key, environment, id, data }
    })
    const ended = stops.filter((stop) => !replaced.has(stop) && isEnded(stop, { before, after, intent, nowMs }))
    const taken = stops.filter((stop) => stop.key !== key)
    const moved = taken.filter((stop) => !replaced.has(stop) && !ended.includes(stop))
    // The audit log shows a stop as a write of the register that it concerns.
    const announced = [...requested, ...taken, ...ended.filter(({ action }) => action !== 'off')]
    const removed = [...replaced, ...ended, ...moved]
    // Without its stop, an overridden switch would be on.
    const losesStop = (name: string) =>
      removed.some(({ environment }) => environment === name || environment === defaultEnvironment)
    const repaired = ruleset.overridden(namespace, key).filter((name) => intent?.repairs || losesStop(name))
    return {
      ends: [...stops, ...added],
      rewritten: [
        ...announced.map(({ action, environment }) =>
          settingsPart(action === 'off' ? 'switch' : 'targeting', environment),
        ),
        ...repaired.map((environment) => settingsPart('switch', environment)),
      ],
      ...(requested.length > 0 && { logged: requested }),
      registers: [
        ...added.map((stop) => createStopRegister(stop, stop.data)),
        ...moved.map(({ action, held, at, by, reason, exempt, ...name }) =>
          createStopRegister({ ...name, key }, { action, held, at, by, reason, except: exempt }),
        ),
        ...removed
          .filter((stop) => stop.key !== key || !added.some(({ id }) => id === stop.id))
          .map((stop) => createStopRegister(stop, null)),
      ],
    }
  }
}

/** Returns the stops that the author asks for, and a plain one wherever the flag goes off. */
function requestedStops(
  { before, after, intent, nowMs }: Write & { readonly before: FlagDefinition },
  isInUse: (environment: string) => boolean,
) {
  const { action = 'off', held = false, environments = [] } = intent?.stop ?? {}
  const goingOff = [defaultEnvironment, ...listOverridingEnvironments(after, 'enabled', 'switchSchedule')].filter(
    (name) =>
      !(action === 'off' && environments.includes(name)) &&
      isOnAt(getEffectiveSettings(before, name), nowMs) &&
      !isOnAt(getEffectiveSettings(after, name), nowMs) &&
      isInUse(name),
  )
  return [
    ...environments.map((environment) => ({ environment, action, held })),
    ...goingOff.map((environment) => ({ environment, action: 'off', held: false }) as const),
  ]
}

/** Returns the environments with their own switch, except for those that the superseded stops have covered. */
function leftAlone(flag: FlagDefinition, superseded: readonly FlagStop[]): readonly string[] {
  const covering = superseded.filter(({ held, isOverruled }) => held && !isOverruled)
  const own = listOverridingEnvironments(flag, 'enabled', 'switchSchedule')
  return own.filter((name) => covering.every(({ exempt }) => exempt.includes(name)))
}

interface Write {
  readonly before: FlagDefinition | null
  readonly after: FlagDefinition
  readonly intent: SwitchIntent | undefined
  readonly nowMs: number
}

function isEnded(stop: FlagStop, { before, after, intent, nowMs }: Write): boolean {
  const { environment } = stop
  const isOn = isOnAt(getEffectiveSettings(after, environment), nowMs)
  const hadEnded = stop.isOverruled && before !== null && isOnAt(getEffectiveSettings(before, environment), nowMs)
  if (stop.action === 'off') return isOn || hadEnded || !hasOwnSwitch(after, environment)
  // A further emergency changes the percentages too.
  if (intent?.stop?.held) return false
  if (isOn && decideVerdict(intent, stop, environment) === 'end') return true
  return before !== null && withFormerPercentages(before, after, environment).hasKept
}
