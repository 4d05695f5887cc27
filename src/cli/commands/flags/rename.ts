import type { Command } from 'commander'
import type { Renamed } from '../../../schemas/renamed.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { DryRunOption } from '../../connection/dry-run.ts'
import { addConnectionOptions, formatScopeOptions, reasonOption, type Start } from '../../connection/session.ts'

/** `rename`. */
export function addRenameCommand(program: Command, start: Start): void {
  const command = program
    .command('rename')
    .argument('<old>', 'flag key')
    .argument('<new>', 'new key')
    .description('rename a flag; users keep their variation, and the old key works as an alias until you delete it')
    .addOption(new DryRunOption())
    .addOption(reasonOption())
  addConnectionOptions(command, 'namespace').action(
    start(async (session, old: string, to: string, { reason }: { readonly reason?: string }) => {
      const { api, print, namespace } = session
      const request = {
        path: buildApiPath('flags', old, 'rename'),
        query: { namespace, reason },
        body: JSON.stringify({ to }),
      }
      const { warnings = [], ...renamed } = (await api.request({ method: 'POST', ...request })) as Renamed
      for (const { path, message } of warnings) session.warn(path === '' ? message : `${path} ${message}`)
      const { references } = renamed
      const others = references === 0 ? '' : `, also in ${references} flags and segments that refer to it`
      await print(renamed, () =>
        [
          `Renamed ${old} to ${to}${others}.`,
          `${old} still works as an alias: it returns the same results, and changes to it apply to ${to}.`,
          `Delete it when no application uses it: flags-mesh usage ${old}${formatScopeOptions(session)}`,
          '',
        ].join('\n'),
      )
    }),
  )
}
