import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { validatedTokensMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { open } from '../../http/access/access.ts'
import type { Caller, Callers } from '../../http/access/callers.ts'
import { findImpliedName } from '../../http/access/scope.ts'
import { checkReady } from '../../http/routes/health.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'

const tokensBody = z.strictObject({ tokens: z.array(z.string()).max(validatedTokensMax) })
const edgeToken = z.object({
  token: z.string(),
  type: z.enum(['backend', 'frontend', 'admin']),
  environment: z.string(),
  projects: z.array(z.string()).describe('The namespaces that the key can access; `*` for all'),
})
const anonymous: Caller = { id: 'anonymous', name: 'anonymous', role: 'evaluate' }

/**
 * Adds the routes that Unleash Edge offers in addition to the SDK API, so that existing probes and scripts continue to
 * work: `/internal-backstage/health`, `/internal-backstage/ready` and `POST /edge/validate`.
 */
export function edgeRoutes(app: App, { node, callers }: Pick<RouteServices, 'callers' | 'node'>): void {
  app.route({
    method: 'GET',
    url: '/internal-backstage/health',
    config: {
      access: open,
      operation: {
        tag: 'Node',
        summary: 'Check that the process responds (compatible with Unleash Edge)',
        responses: { 200: () => z.object({ status: z.literal('OK') }) },
      },
    },
    handler: () => ({ status: 'OK' }),
  })

  app.route({
    method: 'GET',
    url: '/internal-backstage/ready',
    config: {
      access: open,
      operation: {
        tag: 'Node',
        summary: 'Check that the node is ready to evaluate (compatible with Unleash Edge)',
        responses: { 200: () => z.object({ status: z.literal('READY') }) },
      },
    },
    handler() {
      checkReady(node)
      return { status: 'READY' }
    },
  })

  app.route({
    method: 'POST',
    url: '/edge/validate',
    bodyLimit: validatedTokensMax * 256,
    config: {
      access: open,
      operation: {
        tag: 'Keys',
        summary: 'Check which keys are valid (compatible with Unleash Edge)',
        responses: { 200: () => z.object({ tokens: z.array(edgeToken) }) },
        example: { tokens: ['flags_0123456789abcdef_an-unknown-key'] },
      },
    },
    schema: { body: tokensBody },
    handler(request) {
      const nowMs = nodeTime.wallMs()
      const tokens: z.infer<typeof edgeToken>[] = []
      for (const token of new Set(request.body.tokens)) {
        const holder = callers ? findCaller(callers, token, nowMs, request) : anonymous
        if (holder) tokens.push(toEdgeToken(token, holder))
      }
      return { tokens }
    },
  })
}

/**
 * Returns undefined for an unknown key, which counts as a guess as on all routes. Throws RATE_LIMITED after too many
 * guesses.
 */
function findCaller(callers: Callers, token: string, nowMs: number, from: { readonly ip: string }): Caller | undefined {
  try {
    return callers.authenticate(token, nowMs, from).caller
  } catch (error) {
    if (error instanceof FlagsError && error.code === 'UNAUTHENTICATED') return undefined
    throw error
  }
}

function toEdgeToken(token: string, { role, browser, environments, namespaces }: Caller): z.infer<typeof edgeToken> {
  const type = browser ? 'frontend' : role === 'admin' ? 'admin' : 'backend'
  return { token, type, environment: findImpliedName(environments), projects: [...(namespaces ?? ['*'])] }
}
