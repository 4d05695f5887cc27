import { FlagsError } from '../../base/errors.ts'
import { pageEntriesMax } from '../../base/limits.ts'
import { stampToWallMs } from '../../base/register.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import type { ChangeLog } from '../audit-log/change-log.ts'
import type { LogEntry } from '../audit-log/log-entry.ts'
import type { DeletedEnvironment } from '../environments.ts'

/** Longer than the time between the two stores of one request, even with the largest ruleset. */
const requestMsMax = 600_000

/**
 * Returns the environments that an undo must restore. Deleting one stores its row and then its flags, so the two are
 * linked only by their request. `namespaces` limits the undo. Throws INVALID if the request created an environment.
 */
export async function findDeletedEnvironments(
  log: Pick<ChangeLog, 'search'>,
  entry: LogEntry,
  namespaces: readonly string[] | undefined,
): Promise<readonly DeletedEnvironment[]> {
  const entries = await entriesOfRequest(log, entry, 'environment')
  // Without their own switches, all flags would go off there.
  if (entries.some(({ change }) => change !== 'deleted'))
    throw new FlagsError(
      'INVALID',
      'This change created an environment. Nothing was undone. Delete the environment instead.',
    )
  return entries.flatMap(({ namespace: own, key: name, before }) => {
    const restored = namespaces?.filter((namespace) => own === allNamespaces || own === namespace) ?? [own]
    // The log has no replaced version for an environment that inherits.
    return restored.map((namespace) => ({ namespace, name, startedOff: before !== null }))
  })
}

/** Returns the version that the deletion of an environment gave to its flags, or undefined if it changed none. */
export async function findFlagVersion(log: Pick<ChangeLog, 'search'>, deletion: LogEntry): Promise<string | undefined> {
  return (await entriesOfRequest(log, deletion, 'flag'))[0]?.version
}

async function entriesOfRequest(
  log: Pick<ChangeLog, 'search'>,
  { version, requestId }: LogEntry,
  kind: LogEntry['kind'],
): Promise<readonly LogEntry[]> {
  if (requestId === undefined) return []
  const { entries } = await log.search({
    fromMs: stampToWallMs(version) - requestMsMax,
    toMs: stampToWallMs(version) + requestMsMax,
    select: (entry) => entry.kind === kind && entry.requestId === requestId,
    limit: pageEntriesMax,
  })
  return entries
}
