import type { Feature, NodeServices } from '../node/feature.ts'
import { freezes } from './freezes/index.ts'
import { keyPatterns } from './key-patterns/index.ts'

/** Creates the features of a node. A feature that needs another one receives it as an argument. */
export function createFeatures(node: NodeServices): readonly Feature[] {
  return [freezes(node), keyPatterns(node)]
}
