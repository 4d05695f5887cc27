import { type Command, Option } from 'commander'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { peerWaitMs } from '../../../base/limits.ts'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listOverridingEnvironments,
} from '../../../evaluation/model/effective-settings.ts'
import type { Flag, SwitchStep } from '../../../evaluation/model/model.ts'
import { describeStop } from '../../../evaluation/model/stop.ts'
import { CommandError } from '../../command-error.ts'
import { editFlags } from '../../connection/edit-flags.ts'
import { followRenames } from '../../connection/follow-renames.ts'
import { formatStop, readHeldStops } from '../../connection/read-stops.ts'
import { addConnectionOptions, formerYesOption, type Session, type Start } from '../../connection/session.ts'
import { parseLater } from '../../input/time-options.ts'
import { describeCanceledSchedule } from '../../output/change-text.ts'
import { describeMissingOffVariation } from '../../output/describe-missing-off-variation.ts'
import { formatUtcTime } from '../../output/format-ago.ts'
import { createEditCommand, type EditOptions, patchFlags } from './patch.ts'

interface SwitchOptions extends EditOptions {
  readonly at?: string
  readonly hold?: boolean
}

const offExample = `
Example:
  $ flags-mesh off checkout -e production --hold --wait --reason 'payments time out'

With --wait, the exit code is 1 if a node or client has not confirmed the change by the timeout.`

/** `on` and `off`, which change one flag or several in one write. */
export function addSwitchCommands(program: Command, start: Start): void {
  for (const [name, enabled] of [['on', true] as const, ['off', false] as const]) {
    const command = createEditCommand(
      program,
      name,
      `turn flags ${name}${enabled ? '' : ', so that all users get their off variation'}`,
    )
      .argument('<keys...>', 'flag keys')
      .option('--at <time>', `turn them ${name} at this time, such as 2027-01-31T10:00:00Z or +2h`, parseLater)
    const hold = 'kill switch: also stop rollouts, and keep the flags off through apply, imports, rollbacks and undo'
    if (!enabled) command.addOption(new Option('--hold', hold).conflicts('at')).addHelpText('after', offExample)
    command.addOption(formerYesOption())
    addConnectionOptions(command, 'namespace', 'environment').action(
      start(async (session, named: readonly string[], options: SwitchOptions) => {
        const { at } = options
        const change = { ...options, enabled, startedMs: Date.now() }
        if (at === undefined) {
          const { keys, flags } = await followRenames(session, named)
          // Unless the patch removes the schedule itself, a node warns about it, and keeps it for a flag that is already on.
          const cancels = enabled || endedSchedules(flags, session.environment) !== ''
          const settings = cancels ? { enabled, switchSchedule: null } : { enabled }
          return writeSwitches(session, flags, new Map(keys.map((key) => [key, settings])), change)
        }
        await editFlags(session, named, (flags, conditional) => {
          const patches = flags.map((flag) => [flag.key, withStep(flag, session.environment, { at, enabled })] as const)
          return writeSwitches(conditional, flags, new Map(patches), change)
        })
      }),
    )
  }
}

async function writeSwitches(
  session: Session,
  flags: readonly Flag[],
  patches: ReadonlyMap<string, object>,
  { enabled, startedMs, ...options }: SwitchOptions & { readonly enabled: boolean; readonly startedMs: number },
): Promise<void> {
  const { environment } = session
  const isPartial = isDefault(environment) && flags.some((flag) => differsSomewhere(flag, enabled))
  const state = `${enabled ? 'on' : 'off'}${isPartial ? ` in ${defaultEnvironment}` : ''}`
  const message = `${[...patches.keys()].join(', ')} ${patches.size > 1 ? 'are' : 'is'} ${state}`
  const ended = options.at === undefined ? endedSchedules(flags, environment) : ''
  const stops = enabled && options.at === undefined ? await checkEndedStops(session, flags, startedMs) : ''
  const holdText = ` To turn ${patches.size > 1 ? 'them' : 'it'} back on, use flags-mesh on, release --resume or apply --turn-on.`
  const details = `${ended}${options.hold ? holdText : stops}`
  const withoutOffValue = enabled
    ? []
    : flags.filter(
        (flag) => getEffectiveSettings(flag, environment ?? defaultEnvironment).targeting.offVariation === undefined,
      )
  for (const flag of withoutOffValue) session.warn(describeMissingOffVariation(flag, environment))
  const switched = { enabled, isPartial, keysWithoutOffValue: withoutOffValue.map(({ key }) => key) }
  await patchFlags(session, patches, { ...options, environment, message, details, switched })
}

/** Describes the kill switches that `on` ends. Throws CommandError if one was pulled while the command was stuck. */
async function checkEndedStops(session: Session, flags: readonly Flag[], startedMs: number): Promise<string> {
  const environment = session.environment ?? defaultEnvironment
  const stops = await readHeldStops({ ...session, environment })
  // Older nodes ignore `Flags-Started`. Clocks differ, so only compare them after a real delay.
  const wasStuckAt = (atMs: number) => Date.now() - startedMs >= peerWaitMs && startedMs < atMs && atMs < Date.now()
  const texts = flags.map((flag) => {
    const stop = stops.find(({ key }) => key === flag.key)
    if (!stop) return ''
    if (wasStuckAt(Date.parse(stop.at)))
      throw new CommandError(
        `${formatStop(stop)} That happened after this command started, so nothing was changed. To override it, run the command again.`,
      )
    return ` ${flags.length > 1 ? flag.key : 'It'} had been stopped: ${describeStop(stop, formatUtcTime(stop.at))}.`
  })
  return texts.join('')
}

function endedSchedules(flags: readonly Flag[], environment = defaultEnvironment): string {
  return flags
    .map((flag) => describeCanceledSchedule(flag.key, getEffectiveSettings(flag, environment).switchSchedule))
    .join('')
}

function isDefault(environment: string | undefined): boolean {
  return (environment ?? defaultEnvironment) === defaultEnvironment
}

/** True if an environment keeps the other state after a change of `default`. */
function differsSomewhere(flag: Flag, enabled: boolean): boolean {
  return listOverridingEnvironments(flag, 'enabled', 'switchSchedule').some(
    (name) => isOnAt(getEffectiveSettings(flag, name), clusterNow()) !== enabled,
  )
}

/** Returns the patch that adds a step to the schedule of a switch, or replaces the one at the same time. */
function withStep(flag: Flag, environment: string | undefined, step: SwitchStep): object {
  const { switchSchedule } = getEffectiveSettings(flag, environment ?? defaultEnvironment)
  const others = switchSchedule.filter(({ at }) => Date.parse(at) !== Date.parse(step.at))
  return { switchSchedule: [...others, step].toSorted((one, other) => Date.parse(one.at) - Date.parse(other.at)) }
}
