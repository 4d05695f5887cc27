import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { yieldEvery } from '../../../src/base/pauses/yield-every.ts'
import { type CatalogCore, type CatalogDeps, createCatalog } from '../../../src/catalog/catalog.ts'
import { withLongSegments } from '../../../src/catalog/long-segments/long-segments.ts'
import { compression } from '../../../src/node/compression.ts'
import { createMemoryReplica, type MemoryReplica } from './replica.ts'

/** Creates the real catalog on a replica without mesh and disk. */
export function createMemoryCatalog(
  settings: Partial<
    Pick<CatalogDeps, 'compression' | 'logLimits' | 'memory' | 'rulesetBytesMax' | 'serverNamespaces'>
  > = {},
): { readonly catalog: CatalogCore; readonly replica: MemoryReplica } {
  const replica = createMemoryReplica((event) => catalog.onReplicaEvent(event))
  const catalog = createCatalog({
    collection: replica,
    nodeId: '00000000000000bb',
    compression,
    logLimits: { entriesMax: 100_000, bytesMax: 1e8 },
    rulesetBytesMax: 1e8,
    ...settings,
    now: () => ({ monotonicMs: performance.now(), wallMs: Date.now() }),
    delay: (ms) => delay(ms, undefined, { ref: false }),
    yieldEvery,
    secrets: {
      newId: () => randomBytes(8).toString('hex'),
      newSecret: () => randomBytes(32).toString('base64url'),
      sha256: (input) => createHash('sha256').update(input).digest('hex'),
      equal: (a, b) => a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b)),
    },
  })
  catalog.load()
  return { catalog: withLongSegments(catalog, yieldEvery), replica }
}
