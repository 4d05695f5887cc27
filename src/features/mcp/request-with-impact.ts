import { describeImpact, listImpactLines } from '../../authoring/impact/describe-impact.ts'
import type { Impact } from '../../authoring/impact/impact.ts'
import { formatUtc } from '../../base/text/format-utc.ts'
import { type AgentApi, type AgentRequest, ApiRejection } from './api.ts'

const sectionsMax = 10

/** Sends a write or a preview, and adds who it affects as lines of text. Older nodes cannot tell. */
export async function requestWithImpact(
  api: AgentApi,
  request: AgentRequest,
): Promise<Record<string, unknown> & { readonly impact?: readonly string[] }> {
  try {
    const { impact, ...response } = await api.request({ ...request, query: { ...request.query, impact: 'true' } })
    return impact
      ? { impact: listImpactLines(describeImpact(impact as Impact, formatUtc, sectionsMax)), ...response }
      : response
  } catch (error) {
    const isOlderNode =
      error instanceof ApiRejection && error.problem.status === 400 && JSON.stringify(error.problem).includes('impact')
    if (isOlderNode) return api.request(request)
    throw error
  }
}
