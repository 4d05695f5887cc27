import type { Command } from 'commander'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { printable } from '../../../base/text/printable.ts'
import { buildApiPath } from '../../../cli/connection/api-client.ts'
import { addConnectionOptions, parseCount, type Start } from '../../../cli/connection/session.ts'
import { formatLastEvaluation } from '../../../cli/output/format-ago.ts'
import { formatTable } from '../../../cli/output/table.ts'
import { UsageError } from '../../../config/option-parser.ts'
import type { FlagUsage } from '../schemas.ts'
import { partialNotice } from './partial-notice.ts'

const dayMs = 86_400_000

/** `usage KEY`: shows the evaluations of a flag. */
export function addUsageCommand(program: Command, start: Start): void {
  const command = program
    .command('usage')
    .description('show how often a flag was evaluated, with which results and by which services')
    .argument('<key>', 'flag key')
    .option('--days <number>', 'period to report on', parseCount, 7)
  addConnectionOptions(command, 'namespace', 'environments').action(
    start(async ({ api, namespace, environment, print }, key: string, { days }: { readonly days: number }) => {
      const path = buildApiPath('flags', key, 'usage')
      if (days === 0) throw new UsageError('--days must be at least 1.')
      await api.readClock()
      const from = new Date(Math.max(0, clusterNow() - days * dayMs)).toISOString()
      const response = await api.request({ method: 'GET', path, query: { namespace, environment, from } })
      const usage = response as FlagUsage
      const isNarrow = usage.evaluations === 0 && environment !== undefined
      const searched = isNarrow ? `Searched only the environment ${printable(environment)}.\n` : ''
      await print(usage, () => describeUsage(usage, days) + searched)
    }),
  )
}

function describeUsage(
  { evaluations, partial, lastEvaluatedAt, counts, clients, services = clients, uncounted }: FlagUsage,
  days: number,
): string {
  const notice = partial ? `${partialNotice}\n` : ''
  const others = uncounted ? `The flag may be in use by ${printable(uncounted.join(', '))}.\n` : ''
  const none = `No evaluations ${uncounted ? 'reported ' : ''}in ${days === 1 ? '1 day' : `${days} days`}.\n`
  if (evaluations === 0) return (notice || none) + others
  const rows = counts.map(({ variation, count }) => [
    variation || '(none)',
    String(count),
    `${Number(((100 * count) / evaluations).toPrecision(3))} %`,
  ])
  const last = lastEvaluatedAt === null ? '' : `Last evaluated ${formatLastEvaluation(lastEvaluatedAt)}`
  const by = services.length > 0 ? `, by ${printable(services.join(', '))}` : ''
  return `${formatTable([['VARIATION', 'EVALUATIONS', 'SHARE'], ...rows])}${last}${by}.\n${notice}${others}`
}
