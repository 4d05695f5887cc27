import { nodeTime } from '../../../src/base/node-time.ts'
import type { Catalog } from '../../../src/catalog/ports.ts'
import { alerts } from '../../../src/features/alerts/index.ts'
import { codegen } from '../../../src/features/codegen/index.ts'
import { flagd } from '../../../src/features/flagd/index.ts'
import { freezes } from '../../../src/features/freezes/index.ts'
import { goff } from '../../../src/features/goff/index.ts'
import { keyPatterns } from '../../../src/features/key-patterns/index.ts'
import { launchDarkly } from '../../../src/features/launchdarkly/index.ts'
import { mcp } from '../../../src/features/mcp/index.ts'
import { unleash } from '../../../src/features/unleash/index.ts'
import type { Feature } from '../../../src/node/feature.ts'
import { memoryHooks } from '../../features/webhooks/memory-hooks.ts'

/** Creates the features of `src/features/server.ts` for a node without a mesh. */
export function createMemoryFeatures(catalog: Catalog): readonly Feature[] {
  const node = { catalog, now: () => nodeTime.now() }
  return [
    freezes(node),
    keyPatterns(node),
    memoryHooks(catalog),
    alerts,
    codegen,
    mcp,
    flagd,
    unleash,
    goff,
    launchDarkly,
  ]
}
