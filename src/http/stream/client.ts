import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyRequest } from 'fastify'
import type { Caller } from '../access/callers.ts'
import { scopeOfRequest } from '../access/scope.ts'
import type { Scope } from '../schemas.ts'

const nameCharactersMax = 64

export type ClientKind =
  | 'FlagsClient'
  | 'OpenFeature'
  | 'Unleash SDK'
  | 'LaunchDarkly SDK'
  | 'GO Feature Flag'
  | 'flagd provider'

export interface ClientDescription extends Scope {
  readonly kind: ClientKind
  readonly name: string | undefined
  /** The name of the machine or process, if the client sends one. */
  readonly instance?: string | undefined
  readonly address: string
}

/** A program that keeps flags in memory. */
export interface Client {
  readonly description: ClientDescription
  /** Monotonic time of the last contact. */
  seenMs: number
  /** The client has the flags of this monotonic time, or later ones. */
  currentMs: number
}

/** A request of a client. */
export interface Contact extends Scope {
  readonly headers: IncomingHttpHeaders
  readonly ip: string
  readonly caller: Pick<Caller, 'id' | 'name'> | null
  /** Distinguishes browsers with the same address by their users. */
  readonly asked: unknown
}

/** Describes a request that Fastify has parsed. */
export function contactOf(request: FastifyRequest): Contact {
  const { headers, ip, caller, params, body } = request
  return { ...scopeOfRequest(request), headers, ip, caller, asked: [params, body] }
}

export function describe(
  { namespace, environment, headers, ip, caller }: Contact,
  kind: ClientKind,
): ClientDescription {
  const [, application] = /application-id\/(\S+)/.exec(String(headers['x-launchdarkly-tags'])) ?? []
  const name = short(headers['unleash-appname'] ?? application) ?? caller?.name
  return { namespace, environment, kind, name, instance: instanceIn(headers), address: ip }
}

/**
 * Identifies a program by the id that its SDK generates. All other properties can be equal for several programs, so
 * they count together. Users choose the instance id of Unleash, and its SDK for Python 5 has a constant one.
 */
export function programOf({ headers, ip, caller }: Pick<Contact, 'headers' | 'ip' | 'caller'>): string {
  const id = generatedIdIn(headers)
  if (id !== undefined) return id
  const instance = instanceIn(headers)
  return `${ip} ${caller?.id} ${short(headers['unleash-appname'])} ${instance ?? short(headers['user-agent'])}`
}

function generatedIdIn(headers: IncomingHttpHeaders): string | undefined {
  return short(headers['x-launchdarkly-instance-id'] ?? headers['unleash-connection-id'])
}

function instanceIn(headers: IncomingHttpHeaders): string | undefined {
  return short(headers['flags-instance'] ?? headers['unleash-instanceid'])
}

/** Returns undefined for an empty text. */
function short(text: string | readonly string[] | undefined): string | undefined {
  return text ? String(text).slice(0, nameCharactersMax) : undefined
}
