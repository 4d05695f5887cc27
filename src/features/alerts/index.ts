import { FlagsError } from '../../base/errors.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { Feature, NodeServices } from '../../node/feature.ts'
import { alertRoute } from './routes.ts'

/** Lets monitoring systems turn a flag off. */
export function alerts({ catalog }: Pick<NodeServices, 'catalog'>): Feature {
  /** An alert reaches a renamed flag through its former key, so that key is in use. */
  function validate({ kind, namespace, key, before, after }: ResourceChange): void {
    const renamed = kind === 'flag' && after === null ? findRenameTarget(before) : undefined
    if (renamed === undefined) return
    const isUsed = catalog.keys
      .list()
      .some(({ alert, namespaces = ['default'] }) => alert?.flag === key && namespaces[0] === namespace)
    if (!isUsed) return
    const message = `An alert turns "${renamed}" off through its former key "${key}". Nothing was deleted. Replace its key with one for "${renamed}" first: see flags-mesh keys.`
    throw new FlagsError('INVALID', message)
  }
  catalog.policies.add({ validate })
  return { routes: alertRoute }
}
