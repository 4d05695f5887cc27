import { classifyRequest } from '../../authoring/edits/classify-request.ts'
import type { Impact } from '../../authoring/impact/impact.ts'
import { isObject } from '../../base/is-object.ts'
import { aboutProperties } from '../../evaluation/model/flag-properties.ts'
import { formatImpact, mergeImpacts } from '../output/impact-text.ts'
import { type ApiClient, type ApiRequest, withRequest } from './api-client.ts'

/** True for a write to flags or segments. These routes accept `dryRun` and `impact`. */
export function isEdit({ method, path }: ApiRequest): boolean {
  return method !== 'GET' && /^\/(flags|segments|import|undo|users\/remove)(\/|$)/.test(path)
}

/** After the fact, nobody reads as much as before a decision. */
const sectionsMax = 10

/** Asks for the impact of a command's edits, and keeps what is worth saying afterward. */
export class ImpactReporter {
  #impact: Impact | undefined
  #isShown = false

  /** Only a dry run's response includes the impact, so that `--json` prints the same as ever after a real edit. */
  wrap(api: ApiClient): ApiClient {
    return withRequest(api, async (request) => {
      if (!isEdit(request) || request.query?.impact) return api.request(request)
      const withImpact = { ...request, optionalQuery: { ...request.optionalQuery, impact: 'true' } }
      if (request.query?.dryRun ?? request.optionalQuery?.dryRun) return api.request(withImpact)
      // Nothing may delay the confirmation of a switch-off.
      if (this.#isShown || classifyRequest(request) === 'switch-off') return api.request(request)
      const response = await api.request(withImpact)
      if (!isObject(response) || !response.impact) return response
      const { impact, ...rest } = response as { readonly impact: Impact }
      if (isNews(impact, request)) this.#impact = mergeImpacts(this.#impact, impact)
      return rest
    })
  }

  /** Call it after printing a plan, which has already said who is affected. */
  markShown(): void {
    this.#isShown = true
  }

  describe(): string {
    return formatImpact(this.#impact, sectionsMax)
  }
}

/** False if the command's own message says it all, as after raising a percentage that applies to everyone. */
function isNews({ complete, changes, notes = [] }: Impact, request: ApiRequest): boolean {
  if (!complete || notes.some(({ code }) => code !== 'LATER_STEPS')) return true
  if (changes.length === 0) return notes.length === 0 && isMeantToAffectUsers(request)
  const isAboutOneFlag = request.path.startsWith('/flags') && new Set(changes.map(({ key }) => key)).size === 1
  return changes.some(({ effect, audience, from }) =>
    effect === 'gain' ? audience !== 'everyone' || !isAboutOneFlag : from !== null,
  )
}

const unserved = new Set<string>([...aboutProperties, 'experiment', 'metadata', 'schema'])

function isMeantToAffectUsers({ method, path, body }: ApiRequest): boolean {
  if (method !== 'PATCH') return /\/(rollout|rollback|users)$/.test(path)
  const patch = JSON.parse(String(body))
  const names = (path === '/flags' ? Object.values(patch) : [patch]).flatMap((one) => Object.keys(one ?? {}))
  return names.length === 0 || names.some((name) => !unserved.has(name))
}
