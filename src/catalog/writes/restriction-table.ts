import { memoize } from '../../base/cache/memoize.ts'
import { FlagsError } from '../../base/errors.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import type { Restriction } from './policies.ts'
import type { RegisterTable } from './register-table.ts'
import type { WriteOptions } from './write-options.ts'

type Place = Pick<Restriction, 'namespace' | 'environment'>

const namespacesCachedMax = 10_000

/** Protections or freezes. Each applies to an environment of one namespace, or of all. */
export class RestrictionTable<Row extends Restriction, Data> {
  readonly #table: RegisterTable<Row, { data: Data }>
  /** `protected` or `frozen`. */
  readonly #state: string
  /** The cluster-wide rows, as each namespace sees them. */
  readonly #copies = new WeakMap<Row, (namespace: string) => Row>()

  constructor(table: RegisterTable<Row, { data: Data }>, state: string) {
    this.#table = table
    this.#state = state
  }

  /** Returns the rows that apply to these namespaces, or else the stored ones. Sorted by namespace and environment. */
  list(namespaces?: readonly string[]): readonly Row[] {
    const rows = namespaces?.flatMap((namespace) => this.of(namespace)) ?? this.#table.rows()
    return rows.sort((a, b) => compare(a.namespace, b.namespace) || compare(a.environment, b.environment))
  }

  /** Returns the rows that apply to a namespace, with its name, and the strictest last. The objects are stable. */
  of(namespace: string): readonly Row[] {
    const rows = this.#table.rows().flatMap((row) => {
      if (row.namespace !== allNamespaces) return row.namespace === namespace ? row : []
      const copy = () => memoize(namespacesCachedMax, (name) => ({ ...row, namespace: name }))
      return this.#copies.getOrInsertComputed(row, copy)(namespace)
    })
    return rows.sort((a, b) => compare(a.environment, b.environment) || (a.approvals ?? 0) - (b.approvals ?? 0))
  }

  get(place: Place): Row | undefined {
    return this.#table.get(formatId(place))
  }

  /** Replaces the row of the same place. `logged` is the definition for the audit log, by default the data. */
  async set(row: Place & Data, options: WriteOptions, logged?: object) {
    const { namespace: _namespace, environment: _environment, ...data } = row
    return { ...row, ...(await this.#table.write(formatId(row), { data: data as Data }, logged ?? data, options)) }
  }

  /**
   * Without a namespace, removes the shared row and that of `default`, but none that another team has set. Returns a
   * warning about those. Throws NOT_FOUND, and INVALID for one namespace of a shared row.
   */
  async remove(
    { namespace, environment }: Partial<Place> & Pick<Place, 'environment'>,
    options: WriteOptions,
  ): Promise<string | undefined> {
    const isForOne = namespace !== undefined && namespace !== allNamespaces
    if (isForOne && this.get({ namespace: allNamespaces, environment })) {
      const message = `The environment "${environment}" is ${this.#state} in all namespaces. Nothing was changed. Omit the namespace.`
      throw new FlagsError('INVALID', message)
    }
    const { removed = [], kept = [] } = Object.groupBy(
      this.list().filter((row) => row.environment === environment),
      (row) =>
        namespace === allNamespaces || [allNamespaces, namespace ?? 'default'].includes(row.namespace)
          ? 'removed'
          : 'kept',
    )
    const others = isForOne
      ? ''
      : abbreviateList(
          kept.map((row) => row.namespace),
          10,
        )
    if (removed.length === 0) {
      const scope = namespace === allNamespaces ? '' : ` of the namespace "${namespace ?? 'default'}"`
      throw new FlagsError(
        'NOT_FOUND',
        `The environment "${environment}"${scope} is not ${this.#state}.${others && ` It is in ${others}.`}`,
      )
    }
    for (const row of removed) await this.#table.write(formatId(row), null, null, options)
    return others ? `${environment} is still ${this.#state} in ${others}: name a namespace, or * for all` : undefined
  }
}

function formatId({ namespace, environment }: Place): string {
  return `${namespace}|${environment}`
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b)
}
