import { type Command, Option } from 'commander'
import { weeklyHours } from '../../../authoring/edits/weekly-hours.ts'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import { defaultEnvironment, environmentsWith, settingsIn } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, SwitchStep } from '../../../evaluation/model/model.ts'
import { stopText } from '../../../evaluation/model/stop.ts'
import { pathOf } from '../../connection/api-client.ts'
import { followRenames } from '../../connection/follow-renames.ts'
import { inheriting } from '../../connection/read-environments.ts'
import { readHeldStops } from '../../connection/read-stops.ts'
import { parseLater, type Session, type Start, talking } from '../../connection/session.ts'
import { utcTime } from '../../output/ago.ts'
import { endedSchedule, environmentList, inheritedText } from '../../output/change-text.ts'
import { warnOfProduction } from '../../output/production-warning.ts'
import { turnedOnText } from './off-text.ts'
import { type EditOptions, editing, patch } from './patch.ts'

interface SwitchOptions extends EditOptions {
  readonly at?: string
  readonly yes?: boolean
  readonly hold?: boolean
}

/** `on` and `off`, which change one flag or several in one write. */
export function addSwitchCommands(program: Command, start: Start): void {
  for (const [name, enabled] of [['on', true] as const, ['off', false] as const]) {
    const command = editing(
      program,
      name,
      `turn flags ${name}${enabled ? '' : ', so that all users get their off variation'}`,
    )
      .argument('<keys...>', 'keys of the flags')
      .option('--yes', 'do not warn if production inherits the change')
      .option('--at <time>', `turn them ${name} at this time, such as 2027-01-31T10:00:00Z or +2h`, parseLater)
    const hold = 'an emergency: also stop rollouts, and keep the flags off against apply, imports, rollbacks and undo'
    if (!enabled) command.addOption(new Option('--hold', hold).conflicts('at'))
    talking(command, 'namespace', 'environment').action(
      start(async (session, named: readonly string[], { at, yes, ...options }: SwitchOptions) => {
        const { environment } = session
        const { keys, flags } = await followRenames(session, named)
        const patches = new Map<string, object>()
        for (const key of keys)
          patches.set(key, at === undefined ? { enabled } : await withStep(session, key, { at, enabled }))
        const inherited = await inheriting(session, flags)
        session.changedEnvironments.markNamed(inherited)
        const missed = enabled || at !== undefined ? [] : missedEnvironments(flags, environment)
        const message =
          missed.length > 0
            ? alreadyOffText([...patches.keys()], environment)
            : `${[...patches.keys()].join(', ')} ${patches.size > 1 ? 'are' : 'is'} ${name}${at === undefined ? inheritedText(inherited) : ''}`
        const differing = missed.length > 0 ? missed : differingEnvironments(flags, { environment, enabled })
        const still = stillText(differing, enabled) + (enabled ? '' : plannedText(flags, environment))
        const ended = at === undefined ? endedSchedules(flags, environment) : includedText(inherited)
        const stops = enabled && at === undefined ? await endedStopsText(session, flags) : ''
        const details = `${ended}${still}${options.hold ? holdText : stops}${enabled ? hoursText(flags, environment) : ''}`
        const switched = { enabled, isPartial: isDefault(environment) && differing.length > 0 }
        await patch(session, patches, { ...options, environment, at, message, details, switched })
        if (enabled && !yes) warnOfProduction(session, flags, inherited)
      }),
    )
  }
}

const holdText = ' Only flags-mesh on, release --resume or apply --turn-on ends this.'

/** Names the emergencies that `on` ends, and what users then get. */
async function endedStopsText(session: Session, flags: readonly Flag[]): Promise<string> {
  const environment = session.environment ?? defaultEnvironment
  const stops = await readHeldStops({ ...session, environment })
  const texts = flags.map((flag) => {
    const stop = stops.find(({ key }) => key === flag.key)
    if (!stop) return ''
    return ` This ends a stop: ${stopText(stop, utcTime(stop.at))}. ${flag.key} is now ${turnedOnText(flag, environment)}.`
  })
  return texts.join('')
}

/** Names the weekly hours outside which flags serve their off variation although they are on. */
function hoursText(flags: readonly Flag[], environment = defaultEnvironment): string {
  return flags
    .map((flag) => {
      const hours = weeklyHours(settingsIn(flag, environment).targeting.rules)
      if (!hours) return ''
      const { days, from = '00:00', to = '24:00', timeZone = 'UTC' } = hours
      const times = `${days?.join() ?? 'every day'} ${from}-${to} ${timeZone}`
      return ` Outside of its weekly hours (${times}), ${flag.key} serves its off variation.`
    })
    .join('')
}

/** Names the environments that follow a scheduled step of `default`. */
function includedText(inherited: readonly string[]): string {
  if (inherited.length === 0) return ''
  const verb = inherited.length === 1 ? 'inherits' : 'inherit'
  return ` This includes ${environmentList(inherited)}, which ${verb} from default.`
}

function endedSchedules(flags: readonly Flag[], environment = defaultEnvironment): string {
  return flags.map((flag) => endedSchedule(flag.key, settingsIn(flag, environment).switchSchedule)).join('')
}

function isDefault(environment: string | undefined): boolean {
  return (environment ?? defaultEnvironment) === defaultEnvironment
}

/** Returns `default` and the environments with a switch of their own, in which one of the flags has this state. */
function environmentsAt(flags: readonly Flag[], enabled: boolean): readonly string[] {
  const names = flags.flatMap((flag) =>
    [defaultEnvironment, ...environmentsWith(flag, 'enabled', 'switchSchedule')].filter(
      (name) => isOnAt(settingsIn(flag, name), Date.now()) === enabled,
    ),
  )
  return [...new Set(names)].sort()
}

/** Returns the environments in which flags keep the other state after a change of `default`. */
function differingEnvironments(
  flags: readonly Flag[],
  { environment, enabled }: { readonly environment: string | undefined; readonly enabled: boolean },
): readonly string[] {
  return isDefault(environment) ? environmentsAt(flags, !enabled).filter((name) => !isDefault(name)) : []
}

/** Returns where flags are on, if all are already off in this environment. The user has probably meant another one. */
function missedEnvironments(flags: readonly Flag[], environment = defaultEnvironment): readonly string[] {
  return flags.some((flag) => isOnAt(settingsIn(flag, environment), Date.now())) ? [] : environmentsAt(flags, true)
}

/** `patch` adds the name of every other environment than `default`. */
function alreadyOffText(keys: readonly string[], environment: string | undefined): string {
  const place = isDefault(environment) ? ` in ${defaultEnvironment}` : ''
  return `${keys.join(', ')} ${keys.length > 1 ? 'were' : 'was'} already off${place}`
}

function stillText(names: readonly string[], enabled: boolean): string {
  if (names.length === 0) return ''
  const advice = enabled ? '' : `: repeat the command with -e ${names.length === 1 ? names[0] : 'for each'}`
  return ` Still ${enabled ? 'off' : 'on'} in ${new Intl.ListFormat('en').format(names)}${advice}.`
}

/** Names the steps that will turn flags on in environments with a schedule of their own. */
function plannedText(flags: readonly Flag[], environment: string | undefined): string {
  if (!isDefault(environment)) return ''
  const texts = flags.flatMap((flag) =>
    environmentsWith(flag, 'switchSchedule').map((name) => {
      const step = settingsIn(flag, name).switchSchedule.find((one) => one.enabled && Date.parse(one.at) > Date.now())
      return step ? ` A schedule turns ${flag.key} on in ${name} at ${step.at}: end it with -e ${name}.` : ''
    }),
  )
  return texts.join('')
}

/** Returns the patch that adds a step to the schedule of a switch, or replaces the one at the same time. */
async function withStep({ api, namespace, environment }: Session, key: string, step: SwitchStep): Promise<object> {
  const path = pathOf('flags', key)
  const { switchSchedule = [] } = (await api.request({
    method: 'GET',
    path,
    query: { namespace, environment },
  })) as Flag
  const others = switchSchedule.filter(({ at }) => Date.parse(at) !== Date.parse(step.at))
  return { switchSchedule: [...others, step].toSorted((one, other) => Date.parse(one.at) - Date.parse(other.at)) }
}
