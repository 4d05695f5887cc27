import type { Command } from 'commander'
import type { Answer } from '../../answers/answers.ts'
import { firstSettings } from '../../evaluation/model/edits/copy-settings.ts'
import { effectOfRemoval } from '../../evaluation/model/edits/removed-environment.ts'
import { defaultEnvironment, environmentsWith } from '../../evaluation/model/effective-settings.ts'
import type { EnvironmentSettings, Flag } from '../../evaluation/model/model.ts'
import { CommandError, RefusedError } from '../command-error.ts'
import { pathOf } from '../connection/api-client.ts'
import { readPages } from '../connection/read-pages.ts'
import { reasonOption, type Session, type Start, talking } from '../connection/session.ts'
import { confirmed } from '../input/confirm.ts'
import { change, copySettings, hasEnvironment } from './flags/several.ts'

interface Reasoned {
  readonly reason?: string
}

interface CreateOptions extends Reasoned {
  readonly from?: string
}

/** `environments`, and `environment`, the former name of `environments create`. */
export function addEnvironmentCommands(program: Command, start: Start): void {
  const environments = program.command('environments').description('list, create, copy and delete environments')
  talking(environments.command('list', { isDefault: true }).description('list the environments'), 'namespace').action(
    start(async (session) => {
      const names = await environmentNames(session)
      await session.print({ environments: names }, () => `${names.join('\n')}\n`)
    }),
  )
  addCreateCommand(environments.command('create'), start)
  addCreateCommand(program.command('environment'), start)

  const copy = environments
    .command('copy')
    .argument('<from>', 'the environment with the settings')
    .argument('<to>', 'the environment that changes; it can be new')
    .description('copy the settings of all flags to another environment, in one write')
    .option('--dry-run', 'show the changes without writing them')
    .addOption(reasonOption())
  talking(copy, 'namespace').action(
    start(async (session, from: string, to: string, options: Reasoned & { readonly dryRun?: boolean }) =>
      copySettings(session, [], { ...options, from, to }),
    ),
  )

  const remove = environments
    .command('delete')
    .argument('<name>', 'name of the environment')
    .description('delete an environment with its settings; its programs then get those of default')
    .option('--yes', 'skip the confirmation')
    .addOption(reasonOption())
  talking(remove, 'namespace').action(
    start(async (session, name: string, { yes, reason }: Reasoned & { readonly yes?: boolean }) => {
      const { api, namespace, print, terminal } = session
      const flags = await readPages<Flag>(api, 'flags', { namespace })
      const { switched, retargeted } = effectOfRemoval(flags, name)
      const effect = (turns: string, changes: string) => {
        const parts = [
          ...(switched.length > 0 ? [`${turns} ${countedKeys(switched)} on or off`] : []),
          ...(retargeted.length > 0 ? [`${changes} the rules or percentages of ${countedKeys(retargeted)}`] : []),
        ]
        const text = ` This ${parts.join(' and ')} for its programs, which then get the settings of default.`
        return parts.length > 0 ? text : ''
      }
      await confirmed(`Delete the environment ${name}?${effect('turns', 'changes')}`, terminal, yes)
      await api.request({
        method: 'DELETE',
        path: pathOf('environments', name),
        query: { namespace, reason },
      })
      await print({ deleted: name }, () => `Deleted the environment ${name}.${effect('turned', 'changed')}\n`)
    }),
  )
}

function countedKeys(keys: readonly string[]): string {
  return keys.length > 5 ? `${keys.length} flags` : keys.join(', ')
}

function addCreateCommand(command: Command, start: Start): void {
  command
    .argument('<name>', 'name of the new environment')
    .description('create an environment, in which all flags are off, also later ones, until you turn them on there')
    .option('--from <environment>', 'start with the settings of this environment')
    .addOption(reasonOption())
  talking(command, 'namespace').action(
    start(async (session, name: string, { from, reason }: CreateOptions) => {
      const { api, namespace, print } = session
      const flags = from === undefined ? [] : await readPages<Flag>(api, 'flags', { namespace })
      if (from !== undefined && !hasEnvironment(flags, from))
        throw new CommandError(`No flag has the environment ${from}. Nothing was changed.`)
      const existing = (await readEnvironments(session)).find((one) => one.name === name)
      if (existing && (existing.startsOff || name === defaultEnvironment || from !== undefined))
        throw new CommandError(`The environment ${name} already exists.`)
      const path = pathOf('environments', name)
      const created = await api.request({ method: 'PUT', path, query: { namespace, reason } })
      const patches = Object.fromEntries(flags.map((flag) => [flag.key, firstSettings(flag, from)]))
      if (flags.length > 0) await change(session, patches, { environment: name, reason })
      const state = from === undefined ? '. All flags are off there' : ` like ${from}`
      const text = existing
        ? `New flags are now off in ${name}. Existing ones keep their state.`
        : `Created ${name}${state}.`
      await print(created, () => `${text}\n`)
    }),
  )
}

/** Returns the names of all environments, `default` first. */
export async function environmentNames(session: Session): Promise<readonly string[]> {
  return (await readEnvironments(session)).map(({ name }) => name)
}

async function readEnvironments({ api, namespace }: Session): Promise<Answer<'environments'>['environments']> {
  try {
    const answer = await api.request({ method: 'GET', path: '/environments', query: { namespace } })
    return (answer as Answer<'environments'>).environments
  } catch (error) {
    if (!(error instanceof RefusedError && error.status === 404)) throw error
    // Nodes of 0.3.0 and earlier have no such route. Their environments exist only in the settings of flags.
    const flags = await readPages<Flag>(api, 'flags', { namespace })
    const names = new Set(flags.flatMap(({ environments = {} }) => Object.keys(environments)))
    return [defaultEnvironment, ...[...names].sort()].map((name) => ({ name, startsOff: false }))
  }
}

/** Returns the environments in which flags have no switch of their own, so that changes of `default` apply. */
export async function inheriting(
  session: Session,
  flags: readonly Pick<Flag, 'environments'>[],
): Promise<readonly string[]> {
  if (flags.length === 0 || (session.environment ?? defaultEnvironment) !== defaultEnvironment) return []
  const others = (await readEnvironments(session)).filter((one) => one.name !== defaultEnvironment && !one.startsOff)
  return others
    .map(({ name }) => name)
    .filter((name) =>
      flags.some(({ environments = {} }) => {
        const own = Object.hasOwn(environments, name) ? environments[name] : undefined
        return own?.enabled === undefined && own?.switchSchedule === undefined
      }),
    )
}

/** Returns ` in default, and in dev and production, which inherit from it`, or '' without such environments. */
export function inheritedText(names: readonly string[]): string {
  if (names.length === 0) return ''
  const list = new Intl.ListFormat('en').format(names)
  return ` in default, and in ${list}, which ${names.length === 1 ? 'inherits' : 'inherit'} from it`
}

/** Names the environments with own values of these settings, which a change of `default` leaves as they are. */
export function unchangedText(
  flags: readonly Pick<Flag, 'environments'>[],
  environment: string | undefined,
  ...settings: readonly (keyof EnvironmentSettings)[]
): string {
  if ((environment ?? defaultEnvironment) !== defaultEnvironment) return ''
  const names = [...new Set(flags.flatMap((flag) => environmentsWith(flag, ...settings)))].sort()
  if (names.length === 0) return ''
  const own = names.length === 1 ? 'has settings of its own' : 'have settings of their own'
  return ` Unchanged in ${new Intl.ListFormat('en').format(names)}, which ${own}.`
}
