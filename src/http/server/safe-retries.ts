import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import type { Problem } from './problem.ts'

const requestsWithEffect = new WeakSet<FastifyRequest>()

export function noteStored(request: FastifyRequest): void {
  requestsWithEffect.add(request)
}

/** For a request whose effect is the same if another node repeats it. */
export function allowRetry(request: FastifyRequest): void {
  requestsWithEffect.delete(request)
}

/** Callers retry every 503 except WRITE_UNCONFIRMED, so a request that has stored anything must not get another one. */
export function unconfirmedIfStored(error: FlagsError, request: FastifyRequest): FlagsError {
  if (error.status !== 503 || !requestsWithEffect.has(request)) return error
  const message = `The request failed with ${error.code} after storing a change. Read the current state before you retry.`
  return new FlagsError('WRITE_UNCONFIRMED', message, { retryAfterSeconds: 5 })
}

/** Proxies retry by status alone. One that retries 503 asks for 504 in the only case where a retry is unsafe. */
export function withStatusForProxy(problem: Problem, headers: IncomingHttpHeaders): Problem {
  const isUnsafe = problem.code === 'WRITE_UNCONFIRMED' && headers['flags-unconfirmed-status'] === '504'
  return isUnsafe ? { ...problem, status: 504 } : problem
}
