import { FlagsError } from '../base/errors.ts'
import { defaultEnvironment } from '../evaluation/model/effective-settings.ts'
import type { WritePolicies } from './writes/policies.ts'
import type { CreateTable } from './writes/register-table.ts'
import type { WriteOptions } from './writes/write-options.ts'

interface Place {
  readonly namespace: string
  readonly name: string
}

/**
 * Created environments as replicated registers. Others exist only in the settings of flags, and inherit from `default`.
 * The ruleset reads the same registers.
 */
export interface Environments {
  /** Throws FORBIDDEN if the environment is protected or frozen. */
  check(place: Place): void
  /**
   * Creates an environment in which flags start off, or inherit from `default`. Does nothing if it exists. Throws
   * INVALID for `default`, ALREADY_EXISTS if flags should inherit where they start off, and the errors of `check`.
   */
  create(place: Place & { readonly startsOff: boolean }, options: WriteOptions): Promise<void>
  /** Flags then inherit from `default`. Does nothing if there is no register. Throws FORBIDDEN. */
  remove(place: Place, options: WriteOptions): Promise<void>
}

export function createEnvironments(createTable: CreateTable, policies: WritePolicies): Environments {
  const rows = { kind: 'environment', read: () => true } as const
  const startingOff = createTable({ ...rows, prefix: 'environment' })
  // All releases conclude from a replaced version in the log that flags started off until then: see `environmentsAt`.
  const inheriting = createTable({ ...rows, prefix: 'inheriting', omitsVersions: true })

  const check = ({ namespace, name }: Place) => policies.checkEnvironment(namespace, name)

  return {
    check,

    async create(place, options) {
      if (place.name === defaultEnvironment)
        throw new FlagsError('INVALID', 'The environment default always exists. Nothing was changed.')
      const id = idOf(place)
      const table = place.startsOff ? startingOff : inheriting
      if (!place.startsOff && startingOff.get(id)) {
        const message = `The environment ${place.name} already exists, and flags start off there. Nothing was changed. Choose another name.`
        throw new FlagsError('ALREADY_EXISTS', message)
      }
      if (table.get(id)) return
      check(place)
      await table.write(id, {}, place.startsOff ? {} : { inherits: true }, options)
    },

    async remove(place, options) {
      check(place)
      for (const table of [startingOff, inheriting])
        if (table.get(idOf(place))) await table.write(idOf(place), null, null, options)
    },
  }
}

function idOf({ namespace, name }: Place): string {
  return `${namespace}|${name}`
}
