import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyRequest } from 'fastify'
import { detach } from '../../base/text/detach.ts'
import { joinClientLabel } from '../../counters/metering/client-label.ts'
import type { EvaluationRequest } from '../../counters/metering/enrollment.ts'
import { clientFamily } from '../../counters/metering/flag-tally.ts'
import { assessTrust } from '../../counters/metering/page-subjects.ts'

/** The parts of a request that identify its sender. */
export interface Sender {
  readonly headers: IncomingHttpHeaders
  /** Null on nodes without keys. */
  readonly caller?: { readonly name: string } | null | undefined
}

/** The last label of each key, so that an evaluation rarely creates a string. */
const lastLabels = new WeakMap<object, { readonly family: string | undefined; readonly label: string }>()

/**
 * Returns the product in a request's `User-Agent`, followed by the name of its API key. The key identifies a service,
 * and the header only its library. Both form one string, because counters and workers compare it for each evaluation.
 */
export function buildClientLabel({ headers, caller }: Sender): string | undefined {
  const userAgent = headers['user-agent']
  const family = userAgent && clientFamily(userAgent)
  if (!caller) return family && detach(family)
  const last = lastLabels.get(caller)
  if (last && last.family === family) return last.label
  const copy = family && detach(family)
  const label = joinClientLabel(copy, caller.name)
  lastLabels.set(caller, { family: copy, label })
  return label
}

/** Describes the client of a request for the meter. */
export function describeSender(request: FastifyRequest): Pick<EvaluationRequest, 'userAgent' | 'trust'> {
  return { userAgent: buildClientLabel(request), trust: assessTrust(request.caller, request.ip) }
}
