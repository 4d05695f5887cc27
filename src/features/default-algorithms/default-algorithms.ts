import type { Catalog } from '../../catalog/ports.ts'
import type { Origin } from '../../catalog/writes/register-table.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'
import { type DefaultAlgorithm, defaultAlgorithms, withDefaultAlgorithm } from './model/with-default-algorithm.ts'

/** The hash algorithm for new percentages in a namespace. */
export interface AlgorithmSetting extends Origin {
  readonly namespace: string
  readonly algorithm: DefaultAlgorithm
}

/**
 * The settings as replicated registers. They are never deleted, even after switching back to `flags`, because files
 * that name no algorithm rely on the setting to keep the stored one.
 */
export interface DefaultAlgorithms {
  list(): readonly AlgorithmSetting[]
  set(namespace: string, algorithm: DefaultAlgorithm, options: WriteOptions): Promise<AlgorithmSetting>
}

/** Adds the policy that fills in the algorithm for percentages that name none. */
export function createDefaultAlgorithms(catalog: Pick<Catalog, 'policies' | 'ruleset' | 'table'>): DefaultAlgorithms {
  const table = catalog.table<AlgorithmSetting, { readonly algorithm: DefaultAlgorithm }>({
    // Earlier releases read no other kind of log entry for a setting of a namespace.
    kind: 'protection',
    prefix: 'algorithm',
    read: (namespace, { algorithm }, written) =>
      algorithm && defaultAlgorithms.includes(algorithm) ? { namespace, algorithm, ...written } : undefined,
  })

  catalog.policies.add({
    withDefaults(flag) {
      const { namespace, key } = flag
      const setting = table.get(namespace)
      return setting ? withDefaultAlgorithm(flag, catalog.ruleset.flag(namespace, key), setting.algorithm) : flag
    },
  })

  return {
    list: () => table.rows(),

    async set(namespace, algorithm, options) {
      const written = await table.write(namespace, { algorithm }, { defaultAlgorithm: algorithm }, options)
      return { namespace, algorithm, ...written }
    },
  }
}
