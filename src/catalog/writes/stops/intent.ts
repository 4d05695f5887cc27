import {
  filterEnvironments,
  findSwitchedEnvironments,
  findTurnedOffEnvironments,
} from '../../../authoring/edits/switch-patches.ts'
import { isObject } from '../../../base/is-object.ts'
import { stopRegisterKey } from '../../../base/register-keys.ts'
import type { StopAction } from '../../../evaluation/model/stop.ts'
import type { FlagStop } from '../../../evaluation/ruleset/stops.ts'
import type { WriteSlot } from '../write-slot.ts'

/** What a write may do to the flag in an environment that a stop covers. */
export type Verdict =
  | 'end' // The author asks to turn the flag on, which ends the stop.
  | 'allow' // The write may overrule the stop. It ends if the write does.
  | 'warn' // The same, with a warning that names the stop.
  | 'keep' // The stop overrules the write, with a warning.

/** The environments that the author of a write has named for a flag. */
export interface Named {
  readonly environments: readonly string[]
  /** True for a complete definition, whose author expects that it is stored as it is. */
  readonly isDefinition: boolean
  /** True if the top level may change only as far as renaming or removing a variation requires. */
  readonly followsVariations?: boolean
}

/** What the author can name instead of environments. Such a write reaches every environment that it concerns. */
export type NamedInstead =
  | 'earlier-version' // An undo or a rollback.
  | 'proposal' // Its environments were checked when it was proposed.
  | 'new-key' // A rename.
  | 'override' // Its creation or deletion, which repoints the rules of its environment.
  | 'user' // The removal of a user.
  | 'whole-environment' // Its creation or deletion.

/** What the author of a write asks for, which the resulting definition does not show. */
export interface SwitchIntent {
  /** The stops to record, even if the flag does not change. A flag that goes off gets a plain one in any case. */
  readonly stop?: { readonly action: StopAction; readonly held: boolean; readonly environments: readonly string[] }
  /** The environments in which the request itself says to turn the flag off. That passes protections and freezes. */
  readonly turnsOff?: readonly string[] | undefined
  /** True if the author edits this very flag, and so may change the percentages that a stop holds. */
  readonly isDirect?: boolean
  /** The version that the write undoes. */
  readonly undoes?: string
  /** The version that a rollback returns to. */
  readonly returnsTo?: string
  /** Default: nothing. See `check-named-environments.ts`. */
  readonly named?: Named | NamedInstead
  /** True to store all switches as off that stops override. */
  readonly repairs?: boolean
  /** Former keys of the flag, whose stops move to it. */
  readonly takesStopsOf?: readonly string[]
  /** Returns undefined for the default: `keep` for a held stop, otherwise `allow` for a direct write, and `warn`. */
  decide?(stop: FlagStop, environment: string): Verdict | undefined
}

/** Returns the intent for each flag of a write. */
export type GetIntent = (flag: { readonly namespace: string; readonly key: string }) => SwitchIntent | undefined

/** The part of `WriteOptions` that concerns stops. */
interface RunningWrite {
  readonly slot: WriteSlot
  readonly getIntent?: GetIntent | undefined
  readonly isUnseen?: ((stopStamp: string) => boolean) | undefined
}

/** Returns the intent of a write for a flag. Its author cannot have meant to end a stop that came later. */
export function findIntent(options: RunningWrite, flag: Parameters<GetIntent>[0]): SwitchIntent {
  const intent = options.getIntent?.(flag)
  return {
    ...intent,
    decide: (stop, environment) => (isLaterStop(options, stop) ? 'keep' : intent?.decide?.(stop, environment)),
  }
}

/** True if a stop overtook the write, either at this node or on the way here. */
export function isLaterStop({ slot, isUnseen }: RunningWrite, stop: FlagStop): boolean {
  return slot.isLaterStop(stopRegisterKey(stop)) || isUnseen?.(stop.stamp) === true
}

export function decideVerdict(intent: SwitchIntent | undefined, stop: FlagStop, environment: string): Verdict {
  return intent?.decide?.(stop, environment) ?? (stop.held ? 'keep' : intent?.isDirect ? 'allow' : 'warn')
}

/** Returns the intent of an alert or a guard. It ends no other stop. */
export function killSwitchIntent(action: StopAction, environment: string): SwitchIntent {
  const environments = [environment]
  return { isDirect: true, stop: { action, held: true, environments }, turnsOff: action === 'off' ? environments : [] }
}

/**
 * In a full definition, `enabled: false` may just be copied from a read. So may `enabled: true`, if the read happened
 * before a stop.
 */
export function intentOfDefinition(body: unknown): SwitchIntent {
  const on = findSwitchedEnvironments(body, true)
  const read = isObject(body) && /^[0-9a-f]{32}/.exec(String(body.version))?.[0]
  return {
    isDirect: true,
    turnsOff: findTurnedOffEnvironments(body),
    decide(stop, environment) {
      if (read && stop.stamp > read) return stop.held ? 'keep' : 'warn'
      return on.includes(environment) ? 'end' : undefined
    },
  }
}

/** Returns the intent of a merge patch of one flag. */
export function intentOfPatch(patch: unknown, { hold = false }: { readonly hold?: boolean | undefined } = {}) {
  const stop = { action: 'off', held: hold, environments: findSwitchedEnvironments(patch, false) } as const
  const intent = intentOfDefinition(patch)
  // Pipelines repeat `release` without knowing that someone has turned the flag off.
  const released = filterEnvironments(
    patch,
    ({ fallthrough }) => isObject(fallthrough) && isObject(fallthrough.rollout),
  )
  const decide: SwitchIntent['decide'] = (found, environment) => {
    const verdict = intent.decide?.(found, environment)
    return verdict === 'end' && !found.held && released.includes(environment) ? 'warn' : verdict
  }
  return { ...intent, stop, decide } satisfies SwitchIntent
}
