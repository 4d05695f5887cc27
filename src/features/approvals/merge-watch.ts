import type { Logger } from 'pino'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Catalog, CatalogChange } from '../../catalog/ports.ts'
import { findUnapprovedChanges } from './find-unapproved-changes.ts'
import { findUnseenMerges } from './find-unseen-merges.ts'
import type { Protections } from './protections.ts'

/**
 * Reports and counts unapproved results in protected environments: merges that nobody reviewed, and changes from nodes
 * that did not know about a protection or freeze.
 */
export function watchMerges(
  catalog: Pick<Catalog, 'flags' | 'log' | 'onChange' | 'policies' | 'ruleset'>,
  protections: Protections,
  logger: Pick<Logger, 'warn'>,
  nodeId: string,
): void {
  catalog.onChange((change) => {
    for (const merge of findUnseenMerges(catalog.flags, protections, change)) {
      catalog.policies.counts.concurrent++
      logger.warn(merge, 'concurrent changes combined without approval')
    }
    reportUnapproved(change).catch((error) =>
      logger.warn({ err: error }, 'failed to check the changes of a separated node'),
    )
  })

  async function reportUnapproved(change: CatalogChange): Promise<void> {
    for (const place of await yieldEvery(findUnapprovedChanges({ ...catalog, nodeId }, change))) {
      catalog.policies.counts.concurrent++
      logger.warn(place, 'a separated node changed a protected or frozen environment')
    }
  }
}
