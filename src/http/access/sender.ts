import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyRequest } from 'fastify'
import { joinClientLabel } from '../../counters/metering/client-label.ts'
import type { EvaluationRequest } from '../../counters/metering/enrollment.ts'
import { trustIn } from '../../counters/metering/page-subjects.ts'

/** The parts of a request that identify its sender. */
export interface Sender {
  readonly headers: IncomingHttpHeaders
  /** Null on nodes without keys. */
  readonly caller?: { readonly name: string } | null | undefined
}

/** The last label of each key, so that an evaluation creates no string. */
const lastLabels = new WeakMap<object, { readonly userAgent: string | undefined; readonly label: string }>()

/**
 * Returns the `User-Agent` of a request, followed by the name of its API key. The key identifies a service, and the
 * header only its library. Both are one string, because counters and worker threads compare it for each evaluation.
 */
export function clientLabel({ headers, caller }: Sender): string | undefined {
  const userAgent = headers['user-agent']
  if (!caller) return userAgent
  const last = lastLabels.get(caller)
  if (last && last.userAgent === userAgent) return last.label
  const label = joinClientLabel(userAgent, caller.name)
  lastLabels.set(caller, { userAgent, label })
  return label
}

/** Describes the client of a request for the meter. */
export function askerOf(request: FastifyRequest): Pick<EvaluationRequest, 'userAgent' | 'trust'> {
  return { userAgent: clientLabel(request), trust: trustIn(request.caller, request.ip) }
}
