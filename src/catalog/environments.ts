import { FlagsError } from '../base/errors.ts'
import { defaultEnvironment } from '../evaluation/model/effective-settings.ts'
import type { WritePolicies } from './writes/policies.ts'
import type { CreateTable, Origin } from './writes/register-table.ts'
import type { WriteOptions } from './writes/write-options.ts'

/** An environment in which flags are disabled until they are enabled there. */
export interface StoredEnvironment extends Origin {
  readonly namespace: string
  readonly name: string
}

type Place = Pick<StoredEnvironment, 'namespace' | 'name'>

/**
 * Environments as replicated registers. Others exist only in the settings of flags, and inherit from `default`. The
 * ruleset reads the same registers.
 */
export interface Environments {
  /** Sorted by name. */
  of(namespace: string): readonly StoredEnvironment[]
  /** Throws FORBIDDEN if the environment is protected or frozen. */
  check(place: Place): void
  /** Throws INVALID for `default`, and the errors of `check`. */
  create(place: Place, options: WriteOptions): Promise<StoredEnvironment>
  /** Flags then inherit from `default`. Does nothing if there is no register. Throws FORBIDDEN. */
  remove(place: Place, options: WriteOptions): Promise<void>
}

export function createEnvironments(createTable: CreateTable, policies: WritePolicies): Environments {
  const table = createTable<StoredEnvironment, object>({
    kind: 'environment',
    prefix: 'environment',
    read: (id, _content, written) => ({ ...placeOf(id), ...written }),
  })

  const checkUnprotected = ({ namespace, name }: Place) => policies.checkEnvironment(namespace, name)

  return {
    check: checkUnprotected,
    of: (namespace) =>
      table
        .rows()
        .filter((one) => one.namespace === namespace)
        .sort((a, b) => (a.name < b.name ? -1 : 1)),

    async create(place, options) {
      if (place.name === defaultEnvironment)
        throw new FlagsError('INVALID', 'The environment default always exists. Nothing was changed.')
      const id = `${place.namespace}|${place.name}`
      const held = table.get(id)
      if (held) return held
      checkUnprotected(place)
      return { ...place, ...(await table.write(id, {}, {}, options)) }
    },

    async remove(place, options) {
      checkUnprotected(place)
      const id = `${place.namespace}|${place.name}`
      if (table.get(id)) await table.write(id, null, null, options)
    },
  }
}

function placeOf(id: string): Place {
  const [namespace = '', name = ''] = id.split('|')
  return { namespace, name }
}
