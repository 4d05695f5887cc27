import { joinWithAnd, pluralize } from '../../authoring/description/words.ts'
import type { Warning } from '../../authoring/warnings/warning.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import type { NodeServices } from '../../node/feature.ts'
import { flagName, readAllUsage } from './model/all-usage.ts'
import { readFlagUsage } from './model/flag-usage.ts'
import type { Usage } from './model/usage.ts'
import { listUncountedSdks } from './uncounted-sdks.ts'

interface DeletionDeps extends Pick<NodeServices, 'catalog' | 'keyUses' | 'now'> {
  readonly usage: Usage
}

/** Flags with a warning of their own. Each takes a pass over all counts. */
const detailedMax = 5
const namesMax = 20
const dayMs = 86_400_000

/** Warns if a write deletes flags that services have evaluated in the last day, or may read without reporting it. */
export function* warnOfDeletions(
  deps: DeletionDeps,
  changes: readonly ResourceChange[],
  permissions: Permissions,
): Steps<readonly Warning[]> {
  const deleted = changes.filter(({ kind, after }) => kind === 'flag' && after === null)
  if (deleted.length === 0) return []
  const now = deps.now()
  const names = new Set(deleted.map(({ namespace, key }) => flagName(namespace, key)))
  const { flags } = yield* readAllUsage(deps.usage, now, {
    fromMs: now.wallMs - dayMs,
    hours: 0,
    wants: (cell) => names.has(flagName(cell.namespace, cell.flag)) && permissions.seesScope(cell),
  })
  const used = deleted.filter(({ namespace, key }) => flags.get(flagName(namespace, key))?.evaluations)
  const listKeys = (own: readonly ResourceChange[]) =>
    abbreviateList(
      own.map(({ key }) => key),
      namesMax,
    )

  const messages: string[] = []
  for (const flag of used.slice(0, detailedMax))
    messages.push(yield* describeUse(deps, flag, permissions.within(flag.namespace)))
  if (used.length > detailedMax) messages.push(`These flags are also in use: ${listKeys(used.slice(detailedMax))}.`)
  for (const [namespace, own] of Map.groupBy(new Set(deleted).difference(new Set(used)), (flag) => flag.namespace)) {
    const sdks = listUncountedSdks(
      deps.keyUses,
      deps.catalog.ruleset,
      (scope) => scope.namespace === namespace && permissions.seesScope(scope),
    )
    if (sdks.length > 0)
      messages.push(
        `The ${own.length > 1 ? 'flags' : 'flag'} ${listKeys(own)} may be in use by ${joinWithAnd(sdks)}. Search your code to be sure.`,
      )
  }
  return messages.map((message) => ({ code: 'FLAG_IN_USE', path: '', message }))
}

function* describeUse(
  { usage, now }: DeletionDeps,
  { namespace, key }: ResourceChange,
  { environments, authors }: Permissions,
): Steps<string> {
  const { wallMs } = now()
  const query = {
    namespace,
    flag: key,
    fromMs: wallMs - dayMs,
    toMs: wallMs + 1,
    by: 'environment',
    environments,
  } as const
  const { evaluations, counts, clients, services } = yield* readFlagUsage(usage, now(), query)
  const places = abbreviateList(
    counts.map(({ environment = '' }) => environment),
    detailedMax,
  )
  const senders = abbreviateList(authors && services.length > 0 ? services : clients, detailedMax)
  return `The flag ${key} is in use: ${pluralize(evaluations, 'evaluation')} in ${places} in the last 24 hours${senders && `, by ${senders}`}. Without the flag, services get the default in their code.`
}
