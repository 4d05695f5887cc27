import { Uptime } from '../../../src/base/uptime.ts'
import type { ClusterUptime } from '../../../src/node/feature.ts'

/** A single node that has never been down. */
export function createMemoryUptime(): ClusterUptime {
  const known = new Uptime()
  known.startServing(0)
  return { known, askPeers: async () => true, askRepairs: async () => [], save: async () => {}, addRepair() {} }
}
