import { setImmediate } from 'node:timers/promises'
import type { FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { parseJson } from '../../base/json/parse-json.ts'
import { identifying } from '../../http/access/access.ts'
import type { Callers } from '../../http/access/callers.ts'
import { deriveKeys } from '../../http/access/seals.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { type AgentApi, ApiRejection } from './api.ts'

/** Headers that the protocol defines. */
const protocolHeaders = /^(accept|content-type|mcp-.*)$/

/** Adds `POST /mcp`, which serves AI agents with the Model Context Protocol. */
export function mcpRoute(
  app: App,
  { callers, settings, version }: Pick<RouteServices, 'callers' | 'settings' | 'version'>,
): void {
  let signingKeys: readonly Buffer[] | undefined
  app.route({
    method: 'POST',
    url: '/mcp',
    // Agents with an insufficient role receive the reason as the response of a tool.
    config: { access: identifying, undocumented: 'has the format of the Model Context Protocol' },
    async handler(request, reply) {
      // Both versions of the protocol have no batches, whose work would have no limit.
      if (Array.isArray(request.body)) throw new FlagsError('MALFORMED', 'Send one message per request.')
      const { adminKey = '', meshKeyring = [] } = settings
      signingKeys ??= deriveKeys({ adminKey, meshKeyring }, 'flags-mesh confirmations')
      const openApi = () => createAgentApi(app, request, callers)
      const deps = { openApi, version, signingKeys, caller: request.caller?.id ?? '' }
      const headers = Object.entries(request.headers).filter(([name]) => protocolHeaders.test(name))
      const asked = new Request('http://node/mcp', { method: 'POST', headers: headers as [string, string][] })
      // Loaded on the first request, because it takes 0.1 s and 15 MB.
      const { handleHttp } = await import('./handle-http.ts')
      const response = await handleHttp(asked, request.body, deps)
      response.headers.delete('connection')
      return reply
        .code(response.status)
        .headers(Object.fromEntries(response.headers))
        .send(await response.text())
    },
  })
}

/** Returns the API of this node for the caller of a request. */
function createAgentApi(app: App, request: FastifyRequest, callers: Callers | undefined): AgentApi {
  const { 'x-api-key': apiKey, authorization, 'user-agent': userAgent } = request.headers
  const identity = { 'x-api-key': apiKey, authorization, 'user-agent': userAgent }
  let isCounted = true
  return {
    url: `${request.protocol}://${request.host}`,
    async request({ method, path, query = {}, body, ifMatch }) {
      // The rate limit counts the requests of a tool instead of its call.
      if (isCounted && request.caller) callers?.uses.of(request.caller.id).giveBack()
      isCounted = false
      // Requests within the process would otherwise block all others.
      await setImmediate()
      const headers = { ...identity, 'if-match': ifMatch, 'content-type': body && 'application/json' }
      const response = await app.inject({
        method,
        url: path,
        query: defined(query),
        headers: defined(headers),
        ...(body !== undefined && { payload: JSON.stringify(body) }),
        remoteAddress: request.ip,
      })
      const result = parseJson(response.body) as Record<string, unknown> & { readonly detail: string }
      if (response.statusCode >= 400) throw new ApiRejection(result)
      const warning = response.headers['flags-warning']
      return warning === undefined ? result : { ...result, warning }
    },
  }
}

function defined(values: Readonly<Record<string, unknown>>): Record<string, string> {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)) as Record<string, string>
}
