import { findSwitchedEnvironments } from '../../authoring/edits/switch-patches.ts'
import { toFlagPatch } from '../../evaluation/model/effective-settings.ts'
import { describeStop, type Stop } from '../../evaluation/model/stop.ts'
import { type AgentApi, type AgentRequest, ApiRejection } from './api.ts'

/** Names the kill switch that a change would override, because neither the agent nor its user may know about it. */
export async function describeOverride(key: string, request: AgentRequest, api: AgentApi): Promise<string | undefined> {
  const { namespace, environment } = request.query ?? {}
  for (const name of findSwitchedEnvironments(toFlagPatch(environment, request.body), true)) {
    const query = { namespace, environment: name, key, held: 'true' }
    const { stops } = await api.request({ method: 'GET', path: '/stops', query }).catch((error) => {
      // Nodes up to 0.3.0 have no stops.
      if (error instanceof ApiRejection) return { stops: [] }
      throw error
    })
    const [stop] = stops as readonly Stop[]
    if (stop) return `This change overrides a kill switch: ${describeStop(stop)}.`
  }
  return undefined
}
