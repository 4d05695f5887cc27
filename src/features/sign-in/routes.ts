import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { failingNetworksMax, signInsPerMinuteMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { roles } from '../../base/roles.ts'
import { toNetwork } from '../../base/to-network.ts'
import { open } from '../../http/access/access.ts'
import { RateWindows } from '../../http/access/rate-limit.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import type { People } from './create-people.ts'
import type { SignIn } from './sign-in.ts'

const sealed = z.string().min(1).max(32_768)
const beginBody = z.strictObject({
  hash: z
    .string()
    .regex(/^[\w-]{43}$/, 'must be a SHA-256 as base64url')
    .describe('SHA-256 of a random secret that finishes the sign-in'),
  prompt: z.enum(['none', 'login']).optional().describe('none: only if the provider still knows the browser'),
})
const finishBody = z.strictObject({
  response: z.string().max(8_192).describe("The query string from the provider's redirect"),
  secret: z.string().max(256),
})

const logoutBody = z.object({ logout_token: z.string().max(16_384) })

const state = () =>
  z.object({
    issuer: z.string().nullable().describe('null: people need an API key here'),
    url: z.string().nullable().describe('Where the provider sends browsers back'),
    name: z.string().optional().describe("The identity provider's display name, if configured"),
  })
const begun = () => z.object({ url: z.string() })
const session = () =>
  z.object({
    token: z.string().describe('Send it as API key'),
    expiresInSeconds: z.int(),
    renewal: z.string().optional().describe('For POST /sign-in/renew'),
    name: z.string(),
    role: z.enum(roles),
  })
const device = () =>
  z.object({
    userCode: z.string(),
    url: z.string(),
    completeUrl: z.string().optional(),
    ticket: z.string(),
    intervalSeconds: z.number(),
    expiresInSeconds: z.number(),
  })
const pending = () =>
  z.object({
    pending: z.literal(true),
    slowDown: z.literal(true).optional().describe('Wait 5 seconds longer before each further request'),
  })

const errorResponses = { 404: 'People cannot sign in at this node' } as const

/**
 * Adds `/sign-in`, where people get a session through the configured identity provider. The client holds all state, so
 * each request can go to a different node.
 */
export function signInRoutes(
  app: App,
  people: People | undefined,
  { settings }: Pick<RouteServices, 'settings'>,
): void {
  const windows = new RateWindows(failingNetworksMax)

  /** Limits each address, because every sign-in sends requests to the provider. */
  function admitted({ ip }: FastifyRequest): SignIn {
    const signIn = requireProvider(people)
    const window = windows.of(toNetwork(ip))
    const nowMs = nodeTime.wallMs()
    if (window.use(nowMs) <= signInsPerMinuteMax) return signIn
    const message = `More than ${signInsPerMinuteMax} sign-ins in a minute came from this address. Wait, then sign in again.`
    throw new FlagsError('RATE_LIMITED', message, { retryAfterSeconds: window.secondsLeft(nowMs) })
  }

  app.route({
    method: 'GET',
    url: '/sign-in',
    config: {
      access: open,
      operation: { tag: 'People', summary: 'Read whether people can sign in', responses: { 200: state } },
    },
    handler() {
      const { issuer, url = null, name } = settings.signIn ?? {}
      return { issuer: issuer === undefined ? null : new URL(issuer).host, url, name }
    },
  })

  app.route({
    method: 'POST',
    url: '/sign-in/begin',
    config: {
      access: open,
      operation: {
        tag: 'People',
        summary: 'Begin a sign-in with a browser',
        example: { hash: 'n4bQgYhMfWWaL-qgxVrQFaO_TxsrC4Is0V1sFbDwCgg' },
        errorResponses,
        responses: { 200: begun },
      },
    },
    schema: { body: beginBody },
    async handler(request) {
      const { hash, prompt } = request.body
      return { url: await admitted(request).begin(hash, prompt) }
    },
  })

  app.route({
    method: 'POST',
    url: '/sign-in/finish',
    config: {
      access: open,
      operation: {
        tag: 'People',
        summary: 'Finish a sign-in with a browser',
        example: { response: '?code=CODE&state=STATE', secret: 'test' },
        errorResponses,
        responses: { 200: session },
      },
    },
    schema: { body: finishBody },
    async handler(request, reply) {
      const { response, secret } = request.body
      return secretly(reply).send(await admitted(request).finish(response, secret))
    },
  })

  app.route({
    method: 'POST',
    url: '/sign-in/renew',
    config: {
      access: open,
      operation: {
        tag: 'People',
        summary: 'Renew a session',
        example: { renewal: 'RENEWAL' },
        errorResponses,
        responses: { 200: session },
      },
    },
    schema: { body: z.strictObject({ renewal: sealed }) },
    handler: async (request, reply) => secretly(reply).send(await admitted(request).renew(request.body.renewal)),
  })

  deviceRoutes(app, admitted)
  logoutRoute(app, people)
}

/** Throws NOT_FOUND without a provider. */
function requireProvider(people: People | undefined): SignIn {
  if (people?.signIn) return people.signIn
  throw new FlagsError('NOT_FOUND', 'People cannot sign in at this node: --sign-in-issuer is not set.')
}

/** Returns what signs people in. Throws NOT_FOUND and RATE_LIMITED. */
type Admitted = (request: FastifyRequest) => SignIn

/** Prevents caches from storing sessions, which are secrets. */
function secretly(reply: FastifyReply): FastifyReply {
  return reply.header('cache-control', 'no-store')
}

/** For the command line, which has no browser that the provider could send back. */
function deviceRoutes(app: App, admitted: Admitted): void {
  app.route({
    method: 'POST',
    url: '/sign-in/device',
    config: {
      access: open,
      operation: {
        tag: 'People',
        summary: 'Begin a sign-in without a browser',
        errorResponses: { 404: 'People cannot sign in at this node, or the provider has no device flow' },
        responses: { 200: device },
      },
    },
    handler: async (request, reply) => secretly(reply).send(await admitted(request).startDevice()),
  })

  app.route({
    method: 'POST',
    url: '/sign-in/device/finish',
    config: {
      access: open,
      operation: {
        tag: 'People',
        summary: 'Finish a sign-in without a browser',
        example: { ticket: 'TICKET' },
        errorResponses,
        responses: { 200: session, 202: pending },
      },
    },
    schema: { body: z.strictObject({ ticket: sealed }) },
    async handler(request, reply) {
      const response = await admitted(request).finishDevice(request.body.ticket)
      return secretly(reply)
        .code('pending' in response ? 202 : 200)
        .send(response)
    },
  })
}

/** For the provider, which reports the end of its sessions. */
function logoutRoute(app: App, people: People | undefined): void {
  const failures = new RateWindows(failingNetworksMax)

  /** Limits only invalid tokens, because providers do not repeat a logout that a node has refused. */
  async function end(token: string, request: FastifyRequest): Promise<void> {
    const failed = failures.of(toNetwork(request.ip))
    const nowMs = nodeTime.wallMs()
    if (failed.used(nowMs) >= signInsPerMinuteMax)
      throw new FlagsError('RATE_LIMITED', 'Too many invalid logout tokens came from this address.', {
        retryAfterSeconds: failed.secondsLeft(nowMs),
      })
    try {
      await requireProvider(people).endByProvider(token, request)
    } catch (error) {
      failed.use(nowMs)
      throw error
    }
  }

  app.register(async (scope) => {
    const read = { parseAs: 'string', bodyLimit: 16_384 } as const
    scope.addContentTypeParser('application/x-www-form-urlencoded', read, (_request, body, done) => {
      done(null, Object.fromEntries(new URLSearchParams(String(body))))
    })
    scope.route({
      method: 'POST',
      url: '/sign-in/ended',
      // The provider signs the token.
      config: { access: open, undocumented: 'for the identity provider' },
      schema: { body: logoutBody },
      async handler(request, reply) {
        const { logout_token: token } = request.body as z.infer<typeof logoutBody>
        await end(token, request)
        return secretly(reply).code(200).send()
      },
    })
  })
}
