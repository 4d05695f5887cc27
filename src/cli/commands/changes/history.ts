import type { Command } from 'commander'
import { changeVerb } from '../../../authoring/description/entry-text.ts'
import { pageEntriesMax } from '../../../base/limits.ts'
import { parseFormerKey } from '../../../evaluation/model/rename-reason.ts'
import type { ApiResponse } from '../../../schemas/responses.ts'
import { RejectedError } from '../../command-error.ts'
import { buildApiPath } from '../../connection/api-client.ts'
import { DryRunOption } from '../../connection/dry-run.ts'
import { readNodeNames } from '../../connection/read-node-names.ts'
import { resolveNamespace } from '../../connection/resolve-namespace.ts'
import { addConnectionOptions, reasonOption, type Session, type Start } from '../../connection/session.ts'
import { entryDetails } from '../../output/entry-details.ts'
import { formatWriteWarnings } from '../../output/format-write-warnings.ts'
import { formatRemarks } from '../../output/remarks.ts'
import { formatLog } from '../../output/table.ts'

/** `history KEY` and `rollback KEY VERSION`. */
export function addHistoryCommands(program: Command, start: Start): void {
  const history = program
    .command('history')
    .argument('<key>', 'flag key')
    .description("list a flag's versions, newest first")
  addConnectionOptions(history, 'namespace').action(
    start(async (session, key: string) => {
      const { answer, versions, table } = await fetchHistory(session, key)
      const earlier = [] as object[]
      const tables = [table]
      let oldest = versions.at(-1)
      for (let former = parseFormerKey(oldest?.reason); former !== undefined; former = parseFormerKey(oldest?.reason)) {
        // The former key can still exist, with later changes of its own.
        const before = await fetchHistory(session, former, oldest?.at).catch(ignoreMissing)
        if (!before) break
        earlier.push({ key: former, versions: before.versions })
        tables.push(`As ${former}:\n${before.table}`)
        oldest = before.versions.at(-1)
      }
      const all = earlier.length > 0 ? { ...answer, earlier } : answer
      await session.print(all, () => tables.join('\n'))
      if (answer.versions.length === pageEntriesMax)
        session.warn(`only the newest ${pageEntriesMax} versions: flags-mesh audit --key ${key} --limit 1000 has more`)
    }),
  )

  const rollback = program
    .command('rollback')
    .argument('<key>', 'flag key')
    .argument('<version>', 'a version from flags-mesh history')
    .description('restore an earlier version of a flag')
    .addOption(new DryRunOption())
    .addOption(reasonOption())
  addConnectionOptions(rollback, 'namespace').action(
    start(async ({ api, namespace, print }, key: string, version: string, { reason }: { reason?: string }) => {
      const path = buildApiPath('flags', key, 'rollback')
      const body = JSON.stringify({ version, reason })
      const response = await api.request({ method: 'POST', path, query: { namespace }, body })
      const now = (response as { readonly version: string }).version
      const text = `Restored ${key} from version ${version}. The new version is ${now}.\n`
      await print(response, () => `${text}${formatWriteWarnings(response)}`)
    }),
  )
}

/** Returns the versions of a flag, newest first, and a table of them. With `before`, only those before this time. */
async function fetchHistory(session: Session, key: string, before?: string) {
  const { api, namespace, terminal } = session
  const path = buildApiPath('flags', key, 'history')
  const answer = (await api.request({ method: 'GET', path, query: { namespace } })) as ApiResponse<'history'>
  const versions = answer.versions.filter(({ at }) => before === undefined || at < before)
  const query = {
    namespace: await resolveNamespace(session),
    key,
    limit: String(Math.min(answer.versions.length, entriesMax)),
  }
  const log = (await api.request({ method: 'GET', path: '/audit', query })) as ApiResponse<'audit'>
  const nameOf = await readNodeNames(session)
  const rows = versions.map((one) => {
    // A scheduled step has the version of the write that has planned it.
    const entry = log.entries.find(({ version, at }) => version === one.version && at === one.at)
    const [change, details] = entry ? [changeVerb(entry), entryDetails(entry)] : [one.change, formatRemarks(one)]
    return [one.version, one.at, one.actor.name, nameOf(one.node), change, details]
  })
  const table = formatLog([['VERSION', 'AT', 'WHO', 'NODE', 'CHANGE', 'DETAILS'], ...rows], terminal.columns)
  return { answer, versions, table }
}

/** The audit log can have dropped the history of a deleted key. */
function ignoreMissing(error: unknown): undefined {
  if (!(error instanceof RejectedError && error.status === 404)) throw error
}

/** Maximum entries of a page of the audit log. Older versions are listed without their differences. */
const entriesMax = 100
