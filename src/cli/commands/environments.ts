import type { Command } from 'commander'
import { firstSettings } from '../../evaluation/model/edits/copy-settings.ts'
import { effectOfRemoval } from '../../evaluation/model/edits/removed-environment.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { CommandError } from '../command-error.ts'
import { pathOf } from '../connection/api-client.ts'
import { environmentNames, readEnvironments } from '../connection/read-environments.ts'
import { readPages } from '../connection/read-pages.ts'
import { reasonOption, type Start, talking } from '../connection/session.ts'
import { confirmed } from '../input/confirm.ts'
import { change, copySettings, hasEnvironment } from './flags/bulk.ts'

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
