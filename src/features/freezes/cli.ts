import type { Command } from 'commander'
import { buildApiPath } from '../../cli/connection/api-client.ts'
import { describeSearch } from '../../cli/connection/describe-search.ts'
import { addConnectionOptions, reasonOption, type Start } from '../../cli/connection/session.ts'
import { parseTime } from '../../cli/input/time-options.ts'
import { describeRestrictionScope } from '../../cli/output/change-text.ts'
import { formatTable } from '../../cli/output/table.ts'
import { UsageError } from '../../config/option-parser.ts'
import type { ListedFreeze as Freeze } from './routes.ts'

interface FreezeOptions {
  readonly from?: string
  readonly until?: string
  readonly remove?: boolean
  readonly reason?: string
}

/** `freeze`. */
export function addFreezeCommand(program: Command, start: Start): void {
  const command = program
    .command('freeze')
    .description('block changes to an environment for a period, or list the frozen environments')
    .argument('[environment]', 'such as production')
    .option('--until <time>', 'when the freeze ends, such as 2027-12-01T00:00:00Z or +3d', parseTime)
    .option('--from <time>', 'start (default: now)', parseTime)
    .option('--remove', 'allow changes again')
    .addOption(reasonOption())
  addConnectionOptions(command, 'mesh').action(
    start(async ({ api, print, namespace }, environment: string | undefined, options: FreezeOptions) => {
      const { from, until, remove, reason } = options
      if (environment === undefined) {
        if (remove || until !== undefined) throw new UsageError('Name the environment, such as production.')
        const response = await api.request({ method: 'GET', path: '/freezes', query: { namespace } })
        const { freezes } = response as { freezes: readonly Freeze[] }
        const searched = freezes.length === 0 ? await describeSearch({ api, namespace }, { covers: 'namespaces' }) : ''
        return print(response, () => formatFreezes(freezes) + searched)
      }
      const target = { path: buildApiPath('freezes', environment), query: { namespace, reason } }
      if (remove) {
        await api.request({ method: 'DELETE', ...target })
        return print({ removed: environment }, () => `Removed the freeze on ${environment}.\n`)
      }
      if (until === undefined) throw new UsageError('Set --until, or --remove.')
      const made = (await api.request({ method: 'PUT', ...target, body: JSON.stringify({ from, until }) })) as Freeze
      await print(
        made,
        () =>
          `${describeRestrictionScope(made)} is frozen from ${made.from} until ${made.until}. You can still turn flags off and pause releases.\n`,
      )
    }),
  )
}

function formatFreezes(freezes: readonly Freeze[]): string {
  if (freezes.length === 0) return 'No environment is frozen.\n'
  return formatTable([
    ['NAMESPACE', 'ENVIRONMENT', 'FROM', 'UNTIL', 'BY'],
    ...freezes.map((one) => [one.namespace, one.environment, one.from, one.until, one.createdBy]),
  ])
}
