import type { Command } from 'commander'
import { UsageError } from '../../../config/option-parser.ts'
import type { ApiResponse } from '../../../schemas/responses.ts'
import type { ApiClient } from '../../connection/api-client.ts'
import { type Start, talking } from '../../connection/session.ts'
import { remarksOf } from '../../output/remarks.ts'
import { formatTable } from '../../output/table.ts'
import { saveAudit, verifySavedAudit } from './saved-audit.ts'
import { verifyAudit } from './verify-audit.ts'

interface AuditOptions {
  readonly key?: string
  readonly actor?: string
  readonly from?: string
  readonly to?: string
  readonly limit: string
}

type Entry = ApiResponse<'entry'>

/** Entries per request, the maximum of the API. */
const pageEntries = 200

/** `audit` and `audit verify`. */
export function addAuditCommands(program: Command, start: Start): void {
  const audit = program
    .command('audit')
    .description('list the changes on all nodes, newest first')
    .option('--key <key>', 'only this flag, segment or API key')
    .option('--actor <name>', 'only changes by this API key: its id or name')
    .option('--from <time>', 'start time, such as 2026-01-31T00:00:00Z')
    .option('--to <time>', 'end time')
    .option('--limit <number>', 'maximum number of entries', '100')
  talking(audit, 'namespace').action(
    start(async ({ api, namespace, print, warn }, { limit, key, actor, from, to }: AuditOptions) => {
      if (!/^[1-9]\d{0,8}$/.test(limit)) throw new UsageError(`--limit must be a whole number from 1, not ${limit}.`)
      const { entries, hasMore } = await collect(api, { namespace, key, actor, from, to }, Number(limit))
      await print({ entries }, () => tableOf(entries))
      if (entries.length === 0) warn('no change found')
      if (hasMore) warn(`these are the newest ${limit} changes: for earlier ones, set --limit or --to`)
    }),
  )

  const save = audit
    .command('export')
    .argument('<file>', 'output file, with a JSON object for each entry and line')
    .description('save the whole audit log so that it can be verified later; requires an admin key')
  talking(save).action(start(saveAudit))

  const verify = audit
    .command('verify')
    .argument('[files...]', 'saved logs that follow each other (default: the log of every live node)')
    .description('check that the audit log is unchanged and has no gaps; exit code 1 if not')
  talking(verify).action(
    start((session, files: readonly string[]) =>
      files.length > 0 ? verifySavedAudit(session, files) : verifyAudit(session),
    ),
  )
}

async function collect(api: ApiClient, asked: Record<string, string | undefined>, limit: number) {
  const entries: Entry[] = []
  let cursor: string | undefined
  do {
    const query = { ...asked, cursor, limit: String(Math.min(limit - entries.length, pageEntries)) }
    const page = (await api.request({ method: 'GET', path: '/audit', query })) as {
      readonly entries: readonly Entry[]
      readonly nextCursor?: string
    }
    entries.push(...page.entries)
    cursor = page.nextCursor
  } while (cursor !== undefined && entries.length < limit)
  return { entries: entries.slice(0, limit), hasMore: cursor !== undefined || entries.length > limit }
}

function tableOf(entries: readonly Entry[]): string {
  return formatTable([
    ['AT', 'WHO', 'FROM', 'NODE', 'CHANGE', 'WHAT', 'VERSION', ''],
    ...entries.map(({ at, actor, node, change, kind, namespace, key, version, ...remarks }) => [
      at,
      actor.name,
      actor.from,
      node,
      change,
      `${kind} ${namespace === undefined || namespace === 'default' ? '' : `${namespace}/`}${key}`,
      version,
      remarksOf(remarks),
    ]),
  ])
}
