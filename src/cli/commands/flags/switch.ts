import type { Command } from 'commander'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import { weeklyHours } from '../../../evaluation/model/edits/weekly-hours.ts'
import { defaultEnvironment, environmentsWith, settingsIn } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, SwitchStep } from '../../../evaluation/model/model.ts'
import { pathOf } from '../../connection/api-client.ts'
import { inheriting } from '../../connection/read-environments.ts'
import { flagsNamed } from '../../connection/read-pages.ts'
import { parseLater, type Session, type Start, talking } from '../../connection/session.ts'
import { endedSchedule, inheritedText } from '../../output/change-text.ts'
import { warnOfProduction } from '../../output/production-warning.ts'
import { type EditOptions, editing, patch } from './patch.ts'

interface SwitchOptions extends EditOptions {
  readonly at?: string
  readonly yes?: boolean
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
      .option('--at <time>', `turn them ${name} at this time, such as 2027-01-31T10:00:00Z`, parseLater)
    talking(command, 'namespace', 'environment').action(
      start(async (session, keys: readonly string[], { at, yes, ...options }: SwitchOptions) => {
        const { environment } = session
        const patches = new Map<string, object>()
        for (const key of keys)
          patches.set(key, at === undefined ? { enabled } : await withStep(session, key, { at, enabled }))
        const flags = await flagsNamed(session, keys)
        const inherited = await inheriting(session, flags)
        const message = `${[...patches.keys()].join(', ')} ${patches.size > 1 ? 'are' : 'is'} ${name}${at === undefined ? inheritedText(inherited) : ''}`
        const still = stillText(flags, { environment, enabled })
        const ended = at === undefined ? endedSchedules(flags, environment) : includedText(inherited)
        const details = `${ended}${still}${enabled ? hoursText(flags, environment) : ''}`
        // Without this, `--wait` would report the clients of other environments as off.
        const state = still === '' ? name : 'changed'
        await patch(session, patches, { ...options, environment, at, message, details, state })
        if (enabled && !yes) warnOfProduction(session, flags, inherited)
      }),
    )
  }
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
  return ` This includes ${new Intl.ListFormat('en').format(inherited)}, which ${verb} from default.`
}

function endedSchedules(flags: readonly Flag[], environment = defaultEnvironment): string {
  return flags.map((flag) => endedSchedule(flag.key, settingsIn(flag, environment).switchSchedule)).join('')
}

/** Names the environments with a switch of their own, in which flags keep the other state. */
function stillText(
  flags: readonly Flag[],
  { environment, enabled }: { readonly environment: string | undefined; readonly enabled: boolean },
): string {
  if ((environment ?? defaultEnvironment) !== defaultEnvironment) return ''
  const differing = flags.flatMap((flag) =>
    environmentsWith(flag, 'enabled', 'switchSchedule').filter(
      (name) => isOnAt(settingsIn(flag, name), Date.now()) !== enabled,
    ),
  )
  const names = [...new Set(differing)].sort()
  if (names.length === 0) return ''
  const advice = enabled ? '' : `: repeat the command with -e ${names.length === 1 ? names[0] : 'for each'}`
  return ` Still ${enabled ? 'off' : 'on'} in ${new Intl.ListFormat('en').format(names)}${advice}.`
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
