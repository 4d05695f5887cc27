import { pino } from 'pino'
import { nodeTime } from '../../../src/base/node-time.ts'
import type { Catalog } from '../../../src/catalog/ports.ts'
import { readConfig } from '../../../src/config/config.ts'
import { KeyUses } from '../../../src/counters/key-uses.ts'
import type { Releases } from '../../../src/features/releases/index.ts'
import { createFeatures } from '../../../src/features/server.ts'
import type { HttpSettings } from '../../../src/http/transport/limits.ts'
import type { Feature, NodeServices } from '../../../src/node/feature.ts'
import { rememberApprovals } from '../../features/approvals/approvals-of.ts'
import { memoryWebhooks } from '../../features/webhooks/memory-webhooks.ts'
import { createMemoryUsage } from './usage.ts'

const defaults = readConfig([], {})

type TestReleases = Releases & { readonly mesh: { deadNodes: number; peersMissNodes: boolean } }

const releases = new WeakMap<object, TestReleases>()

/** The features of a testbed have no timers, so tests call `checkRollouts`. */
export const releasesOf = (catalog: object) => releases.get(catalog) as TestReleases

/** Creates the features of a node without a mesh, and the services that its API shares with them. */
export function createMemoryFeatures(
  catalog: Catalog,
  settings: HttpSettings = {},
  { usage = createMemoryUsage(), logger = pino({ level: 'silent' }), keyUses = new KeyUses('0000000000000001') } = {},
) {
  const { evaluations, counters } = usage
  const mesh = { deadNodes: 0, peersMissNodes: false }
  const all = createFeatures({
    catalog,
    config: { ...defaults, ...settings } as NodeServices['config'],
    nodeId: '00000000000000bb',
    now: () => nodeTime.now(),
    logger,
    counters: { ...counters, publish: () => undefined },
    counting: {
      evaluations,
      checkRun() {},
      newRun: () => '0000000000000001',
      add: () => undefined,
      listen: () => undefined,
    },
    keyUses,
    isStarting: () => false,
    peersMissNodes: async () => mesh.peersMissNodes,
    rank: () => 0,
    outOfReach: () => mesh.deadNodes,
    rules: { get: () => undefined, peers: () => [], root: catalog.root },
    onEvent: () => undefined,
  })
  releases.set(catalog, { ...all.releases, mesh })
  rememberApprovals(catalog, { ...all.signIn, ...all.approvals })
  // Tests create webhooks with any URL, so these must send nothing.
  all.webhooks.stop?.()
  const features: readonly Feature[] = Object.values({ ...all, webhooks: memoryWebhooks(catalog) })
  return { features, evaluations, keyUses }
}
