import type { Command } from 'commander'
import { printable } from '../../base/text/printable.ts'
import { buildApiPath } from '../../cli/connection/api-client.ts'
import { addConnectionOptions, reasonOption, type Start } from '../../cli/connection/session.ts'
import { formatTable } from '../../cli/output/table.ts'
import type { PatternList } from './routes.ts'

interface KeyPatternOptions {
  readonly remove?: boolean
  readonly reason?: string
}

/** `key-pattern`. */
export function addKeyPatternCommand(program: Command, start: Start): void {
  const command = program
    .command('key-pattern')
    .description('enforce a naming pattern for new flags and segments, or list the patterns')
    .argument('[pattern]', "such as '^[a-z]+(-[a-z0-9]+)*$'")
    .option('--remove', 'accept all keys again')
    .addOption(reasonOption())
  addConnectionOptions(command, 'namespace').action(
    start(async ({ api, print, namespace }, pattern: string | undefined, { remove, reason }: KeyPatternOptions) => {
      const target = { path: buildApiPath('key-patterns', namespace ?? 'default'), query: { reason } }
      if (remove) {
        await api.request({ method: 'DELETE', ...target })
        return print({ removed: namespace ?? 'default' }, () => 'New flags and segments can have any key.\n')
      }
      if (pattern === undefined) {
        const response = await api.request({ method: 'GET', path: '/key-patterns', query: { namespace } })
        return print(response, () => formatPatterns(response as PatternList))
      }
      const made = await api.request({ method: 'PUT', ...target, body: JSON.stringify({ pattern }) })
      await print(
        made,
        () => `The keys of new flags and segments must match ${printable(pattern)}. Existing ones stay valid.\n`,
      )
    }),
  )
}

function formatPatterns({ patterns }: PatternList): string {
  if (patterns.length === 0) return 'New flags and segments can have any key.\n'
  return formatTable([
    ['NAMESPACE', 'PATTERN', 'BY'],
    ...patterns.map(({ namespace, pattern, createdBy }) => [namespace, pattern, createdBy]),
  ])
}
