import { type Command, Option } from 'commander'
import { changeVerb } from '../../../authoring/description/entry-text.ts'
import { reachesEnvironment } from '../../../authoring/description/reaches-environment.ts'
import { UsageError } from '../../../config/option-parser.ts'
import type { ApiResponse } from '../../../schemas/responses.ts'
import type { ApiClient } from '../../connection/api-client.ts'
import { describeSearch } from '../../connection/describe-search.ts'
import { warnOfUnknownEnvironment } from '../../connection/read-environments.ts'
import { readNodeNames } from '../../connection/read-node-names.ts'
import { addConnectionOptions, type Start } from '../../connection/session.ts'
import { parseEarlier } from '../../input/time-options.ts'
import { entryDetails } from '../../output/entry-details.ts'
import { formatLog } from '../../output/table.ts'
import { saveAudit, verifySavedAudit } from './saved-audit.ts'
import { verifyAudit } from './verify-audit.ts'

interface AuditOptions {
  readonly key?: string
  readonly actor?: string
  readonly environment?: string
  readonly since?: string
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
    .description('list who changed what and why, newest first')
    .option('--key <key>', 'only this flag, segment or API key')
    .option('--actor <name>', 'only changes made with this API key (ID or name)')
    .option('-e, --environment <name>', 'only changes that affect this environment')
    .addOption(new Option('--since <time>', 'only the last 30m, 1h or 7d').argParser(parseEarlier).conflicts('from'))
    .option('--from <time>', 'start time, such as 2026-01-31T00:00:00Z', parseEarlier)
    .option('--to <time>', 'end time', parseEarlier)
    .option('--limit <number>', 'maximum number of entries', '100')
  addConnectionOptions(audit, 'namespaces').action(
    start(async (session, options: AuditOptions) => {
      const { api, namespace, print, warn, terminal } = session
      // Only the option selects an environment. Scripts that set FLAGS_ENVIRONMENT have always received all changes.
      const { limit, key, actor, environment } = options
      if (!/^[1-9]\d{0,8}$/.test(limit)) throw new UsageError(`--limit must be a positive whole number, not ${limit}.`)
      const { since, from = since, to } = options
      if (environment !== undefined) await warnOfUnknownEnvironment(session, environment)
      const isAsked = (entry: Entry) => environment === undefined || reachesEnvironment(entry, environment)
      const { entries, hasMore } = await collect(api, { namespace, key, actor, from, to }, Number(limit), isAsked)
      const getNodeName = await readNodeNames(session)
      const isFiltered = [key, actor, environment, from, to].some((filter) => filter !== undefined)
      const empty = isFiltered
        ? 'No matching changes.'
        : 'Nothing has changed yet. Create a flag: flags-mesh create KEY'
      const searched = entries.length === 0 ? await describeSearch(session, { covers: 'namespaces', environment }) : ''
      await print({ entries }, () =>
        entries.length > 0 ? formatEntries(entries, getNodeName, terminal.columns) : `${empty}\n${searched}`,
      )
      if (hasMore) warn(`these are the newest ${limit} changes: for earlier ones, set --limit or --to`)
    }),
  )

  const save = audit
    .command('export')
    .argument('<file>', 'output file, in JSON Lines format')
    .description('save the whole audit log so that it can be verified later; requires an admin key')
  addConnectionOptions(save).action(start(saveAudit))

  const verify = audit
    .command('verify')
    .argument('[files...]', 'consecutive saved logs (default: the log on every live node)')
    .description('check the audit log for tampering and gaps, and exit with code 1 if there are any')
  addConnectionOptions(verify).action(
    start((session, files: readonly string[]) =>
      files.length > 0 ? verifySavedAudit(session, files) : verifyAudit(session),
    ),
  )
}

async function collect(
  api: ApiClient,
  asked: Record<string, string | undefined>,
  limit: number,
  isAsked: (entry: Entry) => boolean,
) {
  const entries: Entry[] = []
  let cursor: string | undefined
  let hasSkipped = false
  do {
    const query = {
      ...asked,
      cursor,
      limit: String(hasSkipped ? pageEntries : Math.min(limit - entries.length, pageEntries)),
    }
    const page = (await api.request({ method: 'GET', path: '/audit', query })) as {
      readonly entries: readonly Entry[]
      readonly nextCursor?: string
    }
    entries.push(...page.entries.filter(isAsked))
    hasSkipped ||= !page.entries.every(isAsked)
    cursor = page.nextCursor
  } while (cursor !== undefined && entries.length < limit)
  return { entries: entries.slice(0, limit), hasMore: cursor !== undefined || entries.length > limit }
}

function formatEntries(
  entries: readonly Entry[],
  getNodeName: (node: string) => string,
  columns: number | undefined,
): string {
  const rows = entries.map((entry) => {
    const { at, actor, node, kind, namespace, key, version } = entry
    const what = `${kind} ${!namespace || namespace === 'default' ? '' : `${namespace}/`}${key}`
    return [at, actor.name, actor.from, getNodeName(node), changeVerb(entry), what, version, entryDetails(entry)]
  })
  return formatLog([['AT', 'WHO', 'FROM', 'NODE', 'CHANGE', 'WHAT', 'VERSION', 'DETAILS'], ...rows], columns)
}
