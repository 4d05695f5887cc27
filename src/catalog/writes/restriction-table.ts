import { memoize } from '../../base/cache/memoize.ts'
import { FlagsError } from '../../base/errors.ts'
import { allNamespaces } from '../../base/register-keys.ts'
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
  /** The rows of all namespaces, as single namespaces see them. */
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
    return this.#table.get(idOf(place))
  }

  /** Replaces the row of the same place. `logged` is the definition for the audit log, by default the data. */
  async set(row: Place & Data, options: WriteOptions, logged?: object) {
    const { namespace: _namespace, environment: _environment, ...data } = row
    return { ...row, ...(await this.#table.write(idOf(row), { data: data as Data }, logged ?? data, options)) }
  }

  /** Removes each row that applies to the place. Throws NOT_FOUND, and INVALID if one applies to others too. */
  async remove({ namespace, environment }: Place, options: WriteOptions): Promise<void> {
    const isForAll = namespace === allNamespaces
    if (!isForAll && this.get({ namespace: allNamespaces, environment })) {
      const message = `The environment "${environment}" is ${this.#state} in all namespaces. Nothing was changed. Omit the namespace.`
      throw new FlagsError('INVALID', message)
    }
    const rows = (isForAll ? this.list() : this.of(namespace)).filter((row) => row.environment === environment)
    const scope = isForAll ? '' : ` of the namespace "${namespace}"`
    if (rows.length === 0)
      throw new FlagsError('NOT_FOUND', `The environment "${environment}"${scope} is not ${this.#state}.`)
    for (const row of rows) await this.#table.write(idOf(row), null, null, options)
  }
}

function idOf({ namespace, environment }: Place): string {
  return `${namespace}|${environment}`
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b)
}
