import type { Warning } from '../../authoring/warnings/warning.ts'
import { FlagsError } from '../../base/errors.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { EnvironmentPolicy } from '../../catalog/writes/policies.ts'
import type { Origin } from '../../catalog/writes/register-table.ts'
import { RestrictionTable } from '../../catalog/writes/restriction-table.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'

/** A period in which an environment does not change, for example during a sale. */
export interface Freeze extends Origin {
  readonly namespace: string
  readonly environment: string
  /** RFC 3339. */
  readonly from: string
  readonly until: string
}

type Period = Pick<Freeze, 'from' | 'until'>

/** Freezes as replicated registers, including past and future ones. */
export type Freezes = RestrictionTable<Freeze, Period>

/** Adds the policy that rejects changes of frozen environments. */
export function createFreezes(catalog: Pick<Catalog, 'policies' | 'table'>, wallMs: () => number): Freezes {
  const table = catalog.table<Freeze, { data: Period }>({
    // Shares the history of the protection.
    kind: 'protection',
    prefix: 'freeze',
    read: readFreeze,
  })
  const freezes = new RestrictionTable(table, 'frozen')

  function inForce(namespace: string): readonly Freeze[] {
    const nowMs = wallMs()
    return freezes.of(namespace).filter((one) => Date.parse(one.from) <= nowMs && nowMs < Date.parse(one.until))
  }

  const policy: EnvironmentPolicy<Freeze> = {
    restrictions: inForce,
    admit: ([first], _changes, options) => (findExemption(options) ?? rejectFrozen(first as Freeze)) === 'emergency',
    warnings: (affected, options) => (findExemption(options) ? [] : affected.map(frozenWarning)),
    reject: rejectFrozen,
  }
  catalog.policies.add(policy)

  return freezes
}

function readFreeze(id: string, { data }: { readonly data?: Partial<Period> }, written: Origin): Freeze | undefined {
  const [namespace = '', environment = ''] = id.split('|')
  const { from = '', until = '' } = data ?? {}
  return Number.isNaN(Date.parse(from) + Date.parse(until))
    ? undefined
    : { namespace, environment, from, until, ...written }
}

/** Guards and bandits continue, but release steps wait. Administrators can override a freeze. */
function findExemption({ approval, kind }: WriteOptions) {
  if (kind === 'step') return undefined
  return approval && 'because' in approval && approval.because !== 'reviewed' ? approval.because : undefined
}

/** Throws FORBIDDEN. */
function rejectFrozen({ environment, until }: Freeze): never {
  const message = `The environment ${environment} is frozen until ${until}. Nothing was changed. Turning off a flag or pausing a release always works, and administrators can lift the freeze or add emergency=true in the API.`
  throw new FlagsError('FORBIDDEN', message)
}

/** Returns the warning of a dry run whose changes a node would reject. */
function frozenWarning({ environment, until }: Freeze): Warning {
  const message = `is frozen until ${until}, and nodes reject these changes until then`
  return { code: 'ENVIRONMENT_FROZEN', path: joinPath('environments', environment), message }
}
