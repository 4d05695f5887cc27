import { Argument, type Command } from 'commander'
import { buildApiPath } from '../../cli/connection/api-client.ts'
import { addConnectionOptions, reasonOption, type Start } from '../../cli/connection/session.ts'
import { formatTable } from '../../cli/output/table.ts'
import { defaultAlgorithms } from './model/with-default-algorithm.ts'
import type { AlgorithmList } from './routes.ts'

/** `default-algorithm`. */
export function addDefaultAlgorithmCommand(program: Command, start: Start): void {
  const command = program
    .command('default-algorithm')
    .description(
      'set the bucketing algorithm for new rollouts to suit third-party SDKs (admins only), or list the current settings',
    )
    .addArgument(new Argument('[algorithm]', 'the server whose SDKs you use').choices(defaultAlgorithms))
    .addOption(reasonOption())
  addConnectionOptions(command, 'namespace').action(
    start(async ({ api, print, namespace }, algorithm: string | undefined, { reason }: { reason?: string }) => {
      if (algorithm === undefined) {
        const response = await api.request({ method: 'GET', path: '/default-algorithms', query: { namespace } })
        return print(response, () => formatAlgorithms(response as AlgorithmList))
      }
      const path = buildApiPath('default-algorithms', namespace ?? 'default')
      const setting = await api.request({ method: 'PUT', path, query: { reason }, body: JSON.stringify({ algorithm }) })
      await print(setting, () => `New percentages use the algorithm ${algorithm}. Existing ones keep their users.\n`)
    }),
  )
}

function formatAlgorithms({ algorithms }: AlgorithmList): string {
  if (algorithms.length === 0) return 'New percentages use the algorithm flags.\n'
  return formatTable([
    ['NAMESPACE', 'ALGORITHM', 'BY'],
    ...algorithms.map(({ namespace, algorithm, createdBy }) => [namespace, algorithm, createdBy]),
  ])
}
