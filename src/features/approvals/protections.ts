import { FlagsError } from '../../base/errors.ts'
import type { CreateTable, Origin } from '../../catalog/writes/register-table.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'

/** An environment whose changes require approval. */
export interface Protection extends Origin {
  readonly namespace: string
  readonly environment: string
  /** Number of people, in addition to the author. */
  readonly approvals: number
}

/** Protected environments as replicated registers. */
export interface Protections {
  /** Sorted by namespace and environment. */
  list(): readonly Protection[]
  of(namespace: string): readonly Protection[]
  set(
    protection: Pick<Protection, 'namespace' | 'environment' | 'approvals'>,
    options: WriteOptions,
  ): Promise<Protection>
  /** Throws NOT_FOUND. */
  remove(namespace: string, environment: string, options: WriteOptions): Promise<void>
}

const order = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0)

export function createProtections(createTable: CreateTable): Protections {
  const table = createTable<Protection, { data: Pick<Protection, 'approvals'> }>({
    kind: 'protection',
    prefix: 'protection',
    read: readProtection,
  })
  const list = () => table.rows().sort((a, b) => order(a.namespace, b.namespace) || order(a.environment, b.environment))

  return {
    list,
    of: (namespace) => list().filter((one) => one.namespace === namespace),

    async set({ approvals, namespace, environment }, options) {
      const written = await table.write(`${namespace}|${environment}`, { data: { approvals } }, { approvals }, options)
      return { namespace, environment, approvals, ...written }
    },

    async remove(namespace, environment, options) {
      const id = `${namespace}|${environment}`
      if (!table.get(id)) {
        const message = `The environment "${environment}" of the namespace "${namespace}" is not protected.`
        throw new FlagsError('NOT_FOUND', message)
      }
      await table.write(id, null, null, options)
    },
  }
}

/** An unreadable register requires one approval. Ignoring it would remove the protection. */
function readProtection(id: string, { data }: { readonly data?: { readonly approvals?: unknown } }, written: Origin) {
  const [namespace = '', environment = ''] = id.split('|')
  const approvals = Number.isInteger(data?.approvals) ? (data?.approvals as number) : 1
  return { namespace, environment, approvals, ...written }
}
