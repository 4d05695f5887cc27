import type { App } from '../../http/types.ts'
import type { Feature, NodeServices, OtherServer } from '../../node/feature.ts'
import { freePort } from '../../node/workers/evaluation-workers.ts'
import { createFlagdExport } from './flagd-export.ts'
import { flagdFormat } from './sdk-format.ts'

/** Serves flagd providers over HTTP and gRPC. */
export function flagd({ catalog, config, logger }: NodeServices): Feature {
  async function listen(app: App): Promise<OtherServer | undefined> {
    if (config.flagdPort === null) return undefined
    // Loaded on demand, because few nodes need it.
    const [{ startFlagdSync }, { prepareFlagd }] = await Promise.all([
      import('./flagd-sync.ts'),
      import('./prepare-flagd.ts'),
    ])
    // The error of the gRPC server has no code from which the command line explains a port in use.
    const port = await freePort(config.host, config.flagdPort)
    const sync = await startFlagdSync(app, { ...config, port }, { catalog, logger })
    const stopPreparing = prepareFlagd(app, { catalog, adminKey: config.adminKey })
    return {
      close() {
        stopPreparing()
        sync.stop()
      },
    }
  }

  return { sdkFormat: flagdFormat, sdkExport: createFlagdExport, listen }
}
