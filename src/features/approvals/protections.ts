import type { CreateTable, Origin } from '../../catalog/writes/register-table.ts'
import { RestrictionTable } from '../../catalog/writes/restriction-table.ts'

/** An environment whose changes require approval. */
export interface Protection extends Origin {
  readonly namespace: string
  readonly environment: string
  /** Number of people, in addition to the author. */
  readonly approvals: number
}

/** Protected environments as replicated registers. */
export type Protections = RestrictionTable<Protection, Pick<Protection, 'approvals'>>

export function createProtections(createTable: CreateTable): Protections {
  const table = createTable<Protection, { data: Pick<Protection, 'approvals'> }>({
    kind: 'protection',
    prefix: 'protection',
    read: readProtection,
  })
  return new RestrictionTable(table, 'protected')
}

/** An unreadable register requires one approval. Ignoring it would remove the protection. */
function readProtection(id: string, { data }: { readonly data?: { readonly approvals?: unknown } }, written: Origin) {
  const [namespace = '', environment = ''] = id.split('|')
  const approvals = Number.isInteger(data?.approvals) ? (data?.approvals as number) : 1
  return { namespace, environment, approvals, ...written }
}
