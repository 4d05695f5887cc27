import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { murmur32 } from '../../base/hashing/hash.ts'
import type { Scope } from '../../base/scope.ts'
import type { ClientDescription, ClientIdentity, ClientKind, Poll } from '../../receipts/client.ts'
import { identifyPoller } from '../../receipts/client.ts'
import type { ConnectedClients } from '../../receipts/connected-clients.ts'
import { StreamClient } from '../../receipts/stream-client.ts'
import type { Caller } from '../access/authenticator.ts'
import { resolveRequestScope } from '../access/scope.ts'
import { isForwarded } from '../transport/client-addresses.ts'
import { onClose } from '../transport/on-close.ts'
import type { App } from '../types.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The kind of client that keeps its flags current with the route, or reports there. */
    client?: ClientKind
    /** True for reports, which show that a client has read its stream. */
    reports?: true
  }
  interface FastifyInstance {
    readonly clients: ConnectedClients
    /** Returns what `GET /flags/:key/reach` at another node needs from this one. */
    answerNode(question: unknown): Promise<unknown>
  }
}

const nameCharactersMax = 64

/** Records polls and reports on the routes that declare a `client`. See `ConnectedClients`. */
export function noteClients(app: App, clients: ConnectedClients): void {
  app.addHook('onRoute', (route) => {
    const { client: kind, clientRoute, reports, access } = route.config ?? {}
    if (!kind || clientRoute) return
    const isEvaluated = access?.shows === 'values'
    route.onResponse = [route.onResponse ?? []].flat()
    route.onResponse.push((request, reply, done) => {
      const isUnchanged = reply.statusCode === 304
      const isStream = reply.getHeader('content-type') === 'text/event-stream'
      if (reports) clients.reported(identifyProgram(request), request.socket)
      else if (!isStream && (isUnchanged || reply.statusCode === 200)) {
        const startedMs = performance.now() - reply.elapsedTime
        const poll = toPoll(toContact(request), { kind, isEvaluated, isUnchanged, startedMs })
        if (poll) clients.polled(poll)
      }
      done()
    })
  })
}

/** Tracks a stream's client until the response ends. `canAnswer` is true if its protocol supports confirmations. */
export function noteStream(
  clients: ConnectedClients,
  { request, raw }: FastifyReply,
  { kind, canAnswer }: { readonly kind: ClientKind; readonly canAnswer: boolean },
): StreamClient {
  const stream = new StreamClient(describe(toContact(request), kind), canAnswer)
  // Workers connect over a Unix socket, which has no address.
  const isFromWorker = request.socket.remoteAddress === undefined
  onClose(raw, clients.addStream(stream, identifyProgram(request), readIdentity(request.headers, isFromWorker)))
  return stream
}

/** The response to a client that asked for all flags. */
export interface PollResult {
  readonly kind: ClientKind
  /** True if the node evaluates the flags for a user. */
  readonly isEvaluated: boolean
  /** True if the client already had the current flags. */
  readonly isUnchanged: boolean
  readonly startedMs: number
}

/**
 * Returns undefined for applications that fetch before every use: serverless functions, and servers that evaluate for
 * many users. The latter send no ETag.
 */
export function toPoll(contact: Contact, { kind, isEvaluated, isUnchanged, startedMs }: PollResult): Poll | undefined {
  const { accept, 'if-none-match': etag, 'last-event-id': position } = contact.headers
  if ((isEvaluated && (etag ?? position) === undefined) || accept?.includes(';transient=true')) return undefined
  const program = identifyProgram(contact)
  const poller = identifyPoller(contact, program)
  return {
    id: isEvaluated ? `${poller} ${murmur32(JSON.stringify(contact.asked))}` : poller,
    identity: readIdentity(contact.headers),
    description: describe(contact, kind),
    program,
    isUnchanged,
    statedIntervalMs: readPollInterval(contact.headers),
    startedMs,
  }
}

/** Returns the polling interval that an SDK reports, in milliseconds. */
function readPollInterval(headers: IncomingHttpHeaders): number | undefined {
  const stated = Number(headers['unleash-interval'])
  return stated > 0 ? stated : undefined
}

/** A request from a client. */
export interface Contact extends Scope {
  readonly headers: IncomingHttpHeaders
  readonly ip: string
  readonly caller: Pick<Caller, 'id' | 'name'> | null
  /** Distinguishes browsers with the same address by their users. */
  readonly asked: unknown
}

/** Describes a request that Fastify has parsed. */
function toContact(request: FastifyRequest): Contact {
  const { headers, ip, caller, params, body } = request
  return { ...resolveRequestScope(request), headers, ip, caller, asked: [params, body] }
}

function describe({ namespace, environment, headers, ip, caller }: Contact, kind: ClientKind): ClientDescription {
  const [, application] = /application-id\/(\S+)/.exec(String(headers['x-launchdarkly-tags'])) ?? []
  const name = short(headers['unleash-appname'] ?? application) ?? caller?.name
  return { namespace, environment, kind, name, instance: readInstanceId(headers), address: ip }
}

/**
 * Identifies a program by the id that its SDK generates. All other properties can be equal for several programs, so
 * they count together. Users choose the instance id of Unleash, and its SDK for Python 5 has a constant one.
 */
function identifyProgram({ headers, ip, caller }: Pick<Contact, 'headers' | 'ip' | 'caller'>): string {
  const id = readGeneratedId(headers)
  if (id !== undefined) return id
  const instance = readInstanceId(headers)
  return `${ip} ${caller?.id} ${short(headers['unleash-appname'])} ${instance ?? short(headers['user-agent'])}`
}

/** Our clients send their id in `Accept`, because a new header would fail the CORS checks of earlier nodes. */
function readIdentity(headers: IncomingHttpHeaders, isFromWorker = false): ClientIdentity | undefined {
  const { accept = '' } = headers
  const [, id] = /;client=([\w.-]{1,64})/.exec(accept) ?? []
  return id
    ? { id, saysGoodbye: accept.includes(';goodbye=true'), isProxied: isForwarded(headers, isFromWorker) }
    : undefined
}

function readGeneratedId(headers: IncomingHttpHeaders): string | undefined {
  return short(headers['x-launchdarkly-instance-id'] ?? headers['unleash-connection-id'])
}

function readInstanceId(headers: IncomingHttpHeaders): string | undefined {
  return short(headers['flags-instance'] ?? headers['unleash-instanceid'])
}

/** Returns undefined for an empty text. */
function short(text: string | readonly string[] | undefined): string | undefined {
  return text ? String(text).slice(0, nameCharactersMax) : undefined
}
