import type { OutgoingHttpHeaders } from 'node:http'
import { Socket } from 'node:net'
import helmet, { type HelmetOptions } from 'helmet'
import { IncomingMessage, ServerResponse } from '../../base/node-http.ts'
import type { App } from '../types.ts'

/** The sources from which a page can load content. Functions are called for each response. */
export type PagePolicy = Exclude<HelmetOptions['contentSecurityPolicy'], boolean | undefined>

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The policy of a page. Replaces that of its scope. */
    policy?: PagePolicy
  }
}

/**
 * Adds headers that prevent browsers from running or embedding the responses of a scope. Pages have their own policy.
 */
export async function protectBrowsers(scope: App, { tls }: { readonly tls: boolean }): Promise<void> {
  // Created once, because helmet would create them again for each request.
  const headers = collectHelmetHeaders({
    contentSecurityPolicy: { useDefaults: false, directives: { defaultSrc: ["'none'"], frameAncestors: ["'none'"] } },
    // Only with TLS, because browsers apply this header to all ports of the host.
    strictTransportSecurity: tls,
  })
  scope.addHook('onRequest', (_request, reply, done) => {
    reply.headers(headers)
    done()
  })
  scope.addHook('onRoute', (route) => {
    const contentSecurityPolicy = route.config?.policy
    if (!contentSecurityPolicy) return
    route.onRequest = [route.onRequest ?? []].flat()
    route.onRequest.push((_request, reply, done) => {
      const name = 'content-security-policy'
      reply.header(name, collectHelmetHeaders({ contentSecurityPolicy })[name])
      done()
    })
  })
}

/** Returns the headers that helmet sets. */
function collectHelmetHeaders(options: HelmetOptions): OutgoingHttpHeaders {
  const request = new IncomingMessage(new Socket())
  const response = new ServerResponse(request)
  helmet(options)(request, response, () => {})
  // A copy, because V8 reads the object of Node.js, which has no prototype, several times slower.
  return { ...response.getHeaders() }
}
