import type { FastifyReply, FastifyRequest } from 'fastify'
import { FlagsError } from '../../../base/errors.ts'
import { nodeTime } from '../../../base/node-time.ts'
import { open, watchingNode } from '../../access/access.ts'
import { readSecret } from '../../access/guard.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'

const cookie = 'flags-login'
const daySeconds = 24 * 60 * 60

/**
 * Adds `/login`, which keeps the dashboard logged in across reloads. No other route reads the cookie, so other sites
 * cannot forge requests on the user's behalf.
 */
export function loginRoute(app: App, { callers }: Pick<RouteServices, 'callers'>): void {
  const logins = callers?.logins
  const undocumented = 'for the dashboard'

  app.route({
    method: 'POST',
    url: '/login',
    config: { access: watchingNode, undocumented },
    handler(request, reply) {
      const { caller } = request
      if (!logins || !caller) throw new FlagsError('NOT_FOUND', 'This node requires no API key.')
      if (caller.session) throw new FlagsError('INVALID', 'To renew a sign-in session, use POST /sign-in/renew.')
      const nowMs = nodeTime.wallMs()
      // A token cannot extend itself.
      const untilMs = logins.read(readSecret(request) ?? '', nowMs)?.untilMs ?? nowMs + daySeconds * 1_000
      return withCookie(request, reply, logins.issueToken({ keyId: caller.id, untilMs }), daySeconds)
    },
  })

  app.route({
    method: 'GET',
    url: '/login',
    config: { access: open, undocumented },
    handler(request, reply) {
      const cookies = request.headers.cookie?.split('; ') ?? []
      const held = cookies.find((one) => one.startsWith(`${cookie}=`))?.slice(cookie.length + 1)
      const token = held !== undefined && logins?.read(held, nodeTime.wallMs()) ? held : null
      return reply.header('cache-control', 'no-store').send({ token })
    },
  })

  app.route({
    method: 'DELETE',
    url: '/login',
    config: { access: open, undocumented },
    handler: (request, reply) => withCookie(request, reply, '', 0),
  })
}

/** Browsers add the directory of the URL as the path, which a proxy may have changed. */
function withCookie({ headers }: FastifyRequest, reply: FastifyReply, value: string, seconds: number): FastifyReply {
  const secure = headers.origin?.startsWith('https:') ? '; Secure' : ''
  return reply
    .header('set-cookie', `${cookie}=${value}; Max-Age=${seconds}; HttpOnly; SameSite=Strict${secure}`)
    .header('cache-control', 'no-store')
    .code(204)
    .send()
}
