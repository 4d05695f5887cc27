import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import { hostname } from 'node:os'
import type { onRequestHookHandler } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import type { NodeView } from '../ports.ts'
import type { HttpSettings } from '../transport/limits.ts'
import type { App } from '../types.ts'
import { type Access, identifying } from './access.ts'

type Settings = Pick<HttpSettings, 'publicUrl' | 'insecure' | 'tls'>

/**
 * Rejects requests of foreign websites to a node without keys. A browser on the same machine can reach this node, and
 * so can each website that it shows:
 *
 * - A website sends its `Origin`, except when it reads.
 * - A website whose name resolves to 127.0.0.1 (DNS rebinding) has the same origin as the node, and sends its name as
 *   `Host`. With TLS, the browser rejects the certificate.
 *
 * They can only evaluate, as `--cors-origins` allows.
 */
export function rejectCrossOriginPages(app: App, node: Pick<NodeView, 'members'>, settings: Settings): void {
  const check = createCheck(node, settings)
  app.addHook('onRoute', (route) => {
    const access = route.config?.access
    if (!access || isForPages(access)) return
    const hook: onRequestHookHandler = ({ headers }, _reply, done) => {
      check(headers)
      done()
    }
    route.onRequest = [hook, ...[route.onRequest ?? []].flat()]
  })
}

/** True for routes that only evaluate, which pages of other origins can use. Others show or change definitions. */
function isForPages(access: Access): boolean {
  if (access.role === 'open') return true
  return access.role === 'evaluate' && access !== identifying && access.shows !== 'definitions'
}

/** Returns a function that throws FORBIDDEN for requests of foreign websites. */
function createCheck(node: Pick<NodeView, 'members'>, settings: Settings): (headers: IncomingHttpHeaders) => void {
  const { insecure = false, tls } = settings
  const ownName = parseHostname(settings.publicUrl ?? '')

  function isKnown(name: string): boolean {
    if (isLocal(name) || name === ownName) return true
    return node
      .members()
      .some(({ url, publicUrl }) => parseHostname(url) === name || parseHostname(publicUrl ?? '') === name)
  }

  return ({ host, origin, 'sec-fetch-site': site }) => {
    const name = host === undefined ? undefined : parseHostname(`http://${host}`)
    // Operators of open networks choose any names.
    if (name !== undefined && !insecure && !tls && !isKnown(name)) {
      const message = `This node has no admin key, and does not know its name ${name}. Use its address, or set --public-url or an admin key.`
      throw new FlagsError('FORBIDDEN', message)
    }
    // Only browsers send this header, and pages cannot change it. A proxy can have changed the host.
    if (origin === undefined || site === 'same-origin') return
    const from = parseHostname(origin)
    const isWebsite = origin === 'null' || /^https?:/.test(origin)
    if (!isWebsite || (from !== undefined && (from === name || isKnown(from)))) return
    const message = `This node has no admin key, and rejects requests from ${origin}. If that is this node's dashboard, set --public-url. Otherwise set an admin key.`
    throw new FlagsError('FORBIDDEN', message)
  }
}

/** True for addresses, and for names that the internet does not have. */
function isLocal(name: string): boolean {
  if (!name.includes('.') || isIP(name) > 0) return true
  return /\.(localhost|local|test|internal|lan|home\.arpa|localdomain)$/.test(name) || name === hostname().toLowerCase()
}

/** Returns the host name of a URL, without the brackets of IPv6. */
function parseHostname(url: string): string | undefined {
  if (!URL.canParse(url)) return undefined
  return new URL(url).hostname.replace(/^\[|\]$|\.$/g, '')
}
