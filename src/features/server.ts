import type { Feature, NodeServices } from '../node/feature.ts'
import { alerts } from './alerts/index.ts'
import { codegen } from './codegen/index.ts'
import { flagd } from './flagd/index.ts'
import { freezes } from './freezes/index.ts'
import { goff } from './goff/index.ts'
import { keyPatterns } from './key-patterns/index.ts'
import { launchDarkly } from './launchdarkly/index.ts'
import { mcp } from './mcp/index.ts'
import { unleash } from './unleash/index.ts'
import { webhooks } from './webhooks/index.ts'

/** Creates the features of a node. A feature that needs another one receives it as an argument. */
export function createFeatures(node: NodeServices): readonly Feature[] {
  return [freezes(node), keyPatterns(node), webhooks(node), alerts, codegen, mcp, flagd, unleash, goff, launchDarkly]
}
