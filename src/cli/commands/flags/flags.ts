import { type Command, Option } from 'commander'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { measureWidth, printable } from '../../../base/text/printable.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { RejectedError } from '../../command-error.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { describeSearch } from '../../connection/describe-search.ts'
import { DryRunOption } from '../../connection/dry-run.ts'
import { warnOfImpliedDefault } from '../../connection/read-environments.ts'
import { readPages } from '../../connection/read-pages.ts'
import { readHeldStops, reportStops } from '../../connection/read-stops.ts'
import {
  addConnectionOptions,
  formatScopeOptions,
  reasonOption,
  type Session,
  type Start,
  toYaml,
} from '../../connection/session.ts'
import { requireConfirmation } from '../../input/confirm.ts'
import { describeState } from '../../output/flag-state.ts'
import { formatAgo } from '../../output/format-ago.ts'
import { formatImpact } from '../../output/impact-text.ts'
import { formatTable } from '../../output/table.ts'
import { addBulkCommands, changeFlags, hasEnvironment } from './bulk.ts'

interface ListOptions {
  readonly prefix?: string
  readonly tag?: string
  readonly for?: string
}

interface OmittedFlags {
  readonly omitted: readonly { readonly key: string; readonly reason: string; readonly approximated?: true }[]
}

/** `list`, `get` and `delete`. */
export function addFlagCommands(program: Command, start: Start): void {
  const list = program
    .command('list')
    .alias('ls')
    .description('list the flags, and what users get in each environment')
    .option('--prefix <text>', 'only keys with this prefix')
    .option('--tag <name>', 'only flags with this tag')
    .addOption(
      new Option(
        '--for <format>',
        'list the flags that flagd, goff, launchdarkly or unleash SDKs cannot evaluate exactly in one environment, and why',
      ).conflicts(['prefix', 'tag']),
    )
  addConnectionOptions(list, 'namespace', 'environments').action(
    start(async (session, { prefix, tag, for: format }: ListOptions) => {
      const { api, namespace, environment, print, warn, terminal } = session
      if (format !== undefined) {
        const query = { namespace, environment, format }
        const { omitted } = (await api.request({ method: 'GET', path: '/export/omitted', query })) as OmittedFlags
        await warnOfImpliedDefault(session)
        const rows = omitted.map(({ key, reason, approximated }) => [
          key,
          approximated ? `${reason} (approximated)` : reason,
        ])
        return print({ omitted }, () =>
          rows.length > 0 ? formatTable([['FLAG', 'REASON'], ...rows]) : `${format} clients receive all flags.\n`,
        )
      }
      const flags = await readPages<Flag>(api, 'flags', { namespace, prefix, tag })
      if (flags.length === 0) {
        const searched = await describeSearch(session, { covers: 'namespace' })
        return print({ flags }, () => `${printable(noFlagText(namespace, prefix, tag))}\n${searched}`)
      }
      if (environment !== undefined && !hasEnvironment(flags, environment))
        warn(`no flag has the environment ${environment}`)
      const listed = new Set(flags.map(({ key }) => key))
      const stops = (await readHeldStops(session)).filter(({ key }) => listed.has(key))
      await print({ flags }, () => formatFlags(flags, environment, terminal.columns))
      reportStops(session, stops)
    }),
  )

  const get = program.command('get').argument('<key>', 'flag key').description("show a flag's full definition")
  addConnectionOptions(get, 'namespace', 'environment').action(
    start(async (session, key: string) => {
      const { api, namespace, environment, print } = session
      const path = buildApiPath('flags', key)
      const flag = await api.request({ method: 'GET', path, query: { namespace, environment } })
      const yaml = await toYaml(flag)
      await print(flag, () => yaml)
      reportStops(session, await readHeldStops(session, key))
    }),
  )

  const remove = program
    .command('delete')
    .argument('<keys...>', 'flag keys')
    .description('delete flags; restore brings them back')
    .addOption(new DryRunOption())
    .addOption(reasonOption())
    .option('--yes', 'skip the confirmation')
  addConnectionOptions(remove, 'namespace').action(
    start(
      async (
        session,
        keys: readonly string[],
        { reason, yes, dryRun }: { reason?: string; yes?: boolean; dryRun?: boolean },
      ) => {
        const { api, namespace, print, terminal } = session
        const [key = '', ...others] = keys
        const deletions = Object.fromEntries(keys.map((one) => [one, null]))
        if (!dryRun) await previewDeletion(session, deletions)
        await requireConfirmation(`Delete ${keys.join(', ')}, in every environment?`, terminal, yes)
        if (others.length > 0) await changeFlags(session, deletions, { reason })
        else await api.request({ method: 'DELETE', path: buildApiPath('flags', key), query: { namespace, reason } })
        await print({ deleted: others.length > 0 ? keys : key }, () => `Deleted ${keys.join(', ')}.\n`)
      },
    ),
  )
  addBulkCommands(program, start)
}

/** Says who loses the flags, and whether they are in use. If the node objects, the deletion itself reports why. */
async function previewDeletion(session: Session, deletions: Readonly<Record<string, null>>): Promise<void> {
  const report = await changeFlags(session, deletions, { dryRun: true }).catch((error) => {
    if (!(error instanceof RejectedError)) throw error
  })
  if (!report) return
  session.printPlan(formatImpact(report.impact))
  for (const { code, message } of report.warnings ?? []) if (code === 'FLAG_IN_USE') session.warn(message)
}

/** Explains an empty list by its filters, or names the command for the first flag. */
function noFlagText(namespace: string | undefined, prefix: string | undefined, tag: string | undefined): string {
  const place = namespace === undefined ? '' : ` in the namespace ${namespace}`
  const filters = [prefix && `starts with ${prefix}`, tag && `has the tag ${tag}`].filter(Boolean)
  if (filters.length > 0) return `No flag${place} ${filters.join(' and ')}.`
  return `There are no flags${place}. Create one: flags-mesh create KEY${formatScopeOptions({ namespace })}`
}

/** Builds a table with one column per environment, or only the selected one. A terminal gets those that fit. */
function formatFlags(
  flags: readonly Flag[],
  environment: string | undefined,
  columns = Number.POSITIVE_INFINITY,
): string {
  const named = new Set(flags.flatMap(({ environments = {} }) => Object.keys(environments)))
  const all = environment === undefined ? ['default', ...[...named].sort()] : [environment]
  const shown = [...all]
  let table = tableWith(flags, shown)
  while (shown.length > 1 && table.split('\n').some((line) => measureWidth(line) > columns)) {
    shown.pop()
    table = tableWith(flags, shown)
  }
  const others = all.slice(shown.length)
  return others.length === 0 ? table : `${table}Also: ${others.join(', ')}. Select one with -e.\n`
}

function tableWith(flags: readonly Flag[], shown: readonly string[]): string {
  return formatTable([
    ['KEY', 'TYPE', ...shown.map((name) => name.toUpperCase()), 'OWNER', 'TAGS', 'CHANGED'],
    ...flags.map((flag) => [
      flag.key,
      flag.type,
      ...shown.map((name) => describeState(flag, name)),
      flag.owner ?? '',
      (flag.tags ?? []).join(),
      `${formatAgo(clusterNow() - Date.parse(flag.updatedAt))}${flag.updatedBy ? ` by ${flag.updatedBy}` : ''}`,
    ]),
  ])
}
