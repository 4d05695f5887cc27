import type { Command } from 'commander'
import { locateWarning } from '../../../authoring/description/format-warning.ts'
import { capitalize } from '../../../authoring/description/words.ts'
import type { Impact } from '../../../authoring/impact/impact.ts'
import type { Warning } from '../../../authoring/warnings/warnings.ts'
import { printable } from '../../../base/text/printable.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { CommandError, RejectedError } from '../../command-error.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { DryRunOption } from '../../connection/dry-run.ts'
import { readPages } from '../../connection/read-pages.ts'
import { resolveNamespace } from '../../connection/resolve-namespace.ts'
import { addConnectionOptions, reasonOption, type Session, type Start } from '../../connection/session.ts'
import { formatWriteWarnings, warningLines } from '../../output/format-write-warnings.ts'
import { formatImpact } from '../../output/impact-text.ts'
import { describeReport, formatApprovalWarning } from '../../output/import-report.ts'

interface Reasoned {
  readonly reason?: string
}

interface Report {
  /** Only for a dry run. */
  readonly impact?: Impact
  readonly created: number
  readonly updated: number
  readonly unchanged: number
  readonly deleted: number
  readonly kept?: readonly { readonly path: string; readonly message: string }[]
  readonly warnings?: readonly Warning[]
  /** Only for a dry run. */
  readonly approvals?: readonly { readonly environment: string }[]
  /** Only for a dry run. */
  readonly changes?: readonly { readonly key: string }[]
}

interface CopyOptions extends Reasoned {
  readonly dryRun?: boolean
}

function addCopyCommand(program: Command, start: Start): void {
  const copy = program
    .command('copy')
    .argument('<keys...>', 'flag keys')
    .description('copy flag settings to another environment')
    .requiredOption('--to <environment>', 'target environment')
    .option('--dry-run', 'show the changes without writing them')
    .addOption(reasonOption())
  addConnectionOptions(copy, 'namespace', 'environment').action(
    start(async (session, keys: readonly string[], options: CopyOptions & { readonly to: string }) =>
      copySettings(session, keys, { ...options, from: session.environment ?? defaultEnvironment }),
    ),
  )
}

/** `copy`, `restore` and `undo`. */
export function addBulkCommands(program: Command, start: Start): void {
  addCopyCommand(program, start)

  const restore = program
    .command('restore')
    .argument('<key>', 'flag key')
    .description('restore a deleted flag')
    .addOption(new DryRunOption())
    .addOption(reasonOption())
  addConnectionOptions(restore, 'namespace').action(
    start(async (session, key: string, { reason }: Reasoned) => {
      const query = { namespace: await resolveNamespace(session), key, limit: '1' }
      const found = await session.api.request({ method: 'GET', path: '/audit', query })
      const [last] = (found as { entries: readonly { version: string; kind: string; after: unknown }[] }).entries
      if (last?.kind !== 'flag' || last.after !== null)
        throw new CommandError(`${key} is not a deleted flag. To restore a backup, use flags-mesh restore-backup.`)
      const report = await undo(session, { version: last.version, kind: 'flag', key, reason })
      await session.print(report, () => `Restored ${key}.\n${formatWriteWarnings(report)}`)
    }),
  )

  const undone = program
    .command('undo')
    .argument('<version>', 'a version from flags-mesh history or audit')
    .description('undo a change, or a whole import, and keep later changes')
    .option('--dry-run', 'show the effect without changing anything')
    .addOption(reasonOption())
  addConnectionOptions(undone, 'namespaces').action(
    start(async (session, version: string, { dryRun, reason }: Reasoned & { readonly dryRun?: boolean }) => {
      const report = await undo(session, { version, dryRun, reason }).catch((error) =>
        explainKey(error, session, version),
      )
      await session.print(report, () => formatReport(report, dryRun ?? false))
    }),
  )
}

/** Copies the settings of these flags, or of all without keys. */
export async function copySettings(
  session: Session,
  keys: readonly string[],
  { from, to, dryRun, reason }: CopyOptions & { readonly from: string; readonly to: string },
): Promise<void> {
  const flags = await readPages<Flag>(session.api, 'flags', { namespace: session.namespace })
  const patches = Object.fromEntries(keys.map((key) => [key, {}]))
  const report = await changeFlags(session, patches, { environment: to, from, dryRun, reason })
  const changes = (report.changes ?? []).map((one) => ({ ...one, kind: 'flag', change: 'updated' as const }))
  const created = hasEnvironment(flags, to) ? '' : ', which is a new environment'
  const none = { created: 0, updated: 0, unchanged: 0, deleted: 0 }
  await session.print(report, () =>
    dryRun
      ? describeReport(
          {
            flags: report,
            segments: none,
            changes,
            impact: report.impact,
            warnings: report.warnings ?? [],
            approvals: report.approvals ?? [],
          },
          session.terminal,
        )
      : `Copied ${keys.join(', ') || 'all flags'} from ${from} to ${to}${created}.\n${formatWriteWarnings(report, to)}`,
  )
}

export function hasEnvironment(flags: readonly Flag[], name: string): boolean {
  return name === defaultEnvironment || flags.some(({ environments = {} }) => Object.hasOwn(environments, name))
}

/** Changes or deletes flags in one write. */
export async function changeFlags(
  { api, namespace }: Session,
  patches: Readonly<Record<string, object | null>>,
  options: CopyOptions & { readonly environment?: string; readonly from?: string; readonly hold?: string },
): Promise<Report> {
  const { environment, from, dryRun, reason, hold } = options
  const query = { namespace, environment, from, dryRun: dryRun ? 'true' : undefined, reason, hold }
  return (await api.request({ method: 'PATCH', path: '/flags', query, body: JSON.stringify(patches) })) as Report
}

/** Names the command that lists the versions if the user entered the key of a flag. */
async function explainKey(error: unknown, { api, namespace }: Session, key: string): Promise<never> {
  const isFlag =
    error instanceof RejectedError &&
    error.status === 404 &&
    (await api.request({ method: 'GET', path: buildApiPath('flags', key), query: { namespace } }).then(
      () => true,
      () => false,
    ))
  if (isFlag) throw new CommandError(`${key} is a flag. flags-mesh history ${key} lists its versions.`)
  throw error
}

async function undo({ api, namespace }: Session, body: Readonly<Record<string, unknown>>): Promise<Report> {
  return (await api.request({
    method: 'POST',
    path: '/undo',
    query: { namespace },
    // Older nodes only read it from the body.
    optionalQuery: { dryRun: body.dryRun ? 'true' : undefined },
    body: JSON.stringify(body),
  })) as Report
}

function formatReport(report: Report, isDryRun: boolean): string {
  const { created, updated, deleted, kept = [], approvals = [] } = report
  const stays = kept
    .map(({ path, message }) => `${printable(capitalize(locateWarning(path)))} stays: it ${printable(message)}\n`)
    .join('')
  const start = isDryRun ? 'An undo would have this effect' : 'Undone'
  return `${formatImpact(report.impact)}${start}: ${created} restored, ${updated} changed, ${deleted} deleted.\n${stays}${formatWriteWarnings(report)}${warningLines(approvals.map(formatApprovalWarning))}`
}
