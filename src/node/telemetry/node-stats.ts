import manifest from '../../../package.json' with { type: 'json' }
import type { Config } from '../../config/config.ts'
import { sharedSettings } from '../../config/shared-settings.ts'
import { NodeStatsTable } from '../../counters/node-stats.ts'
import type { Counting } from '../counting.ts'

export interface NodeStatsDeps {
  readonly counting: Counting
  readonly config: Config
}

/** Sends the version, load and some settings of this node to the mesh, and receives those of the others. */
export function publishNodeStats({ counting, config }: NodeStatsDeps): NodeStatsTable {
  const nodeStats = new NodeStatsTable({
    run: counting.newRun(),
    version: manifest.version,
    publicUrl: config.publicUrl,
    settings: sharedSettings(config),
    work() {
      const { user, system } = process.cpuUsage()
      return {
        cpuMs: (user + system) / 1_000,
        memoryBytes: process.memoryUsage.rss(),
        evaluations: counting.evaluations.total,
      }
    },
  })
  counting.add(nodeStats)
  counting.listen((register) => nodeStats.take(register))
  return nodeStats
}
