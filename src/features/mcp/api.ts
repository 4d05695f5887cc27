import type { InputIssue } from '../../base/errors.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'

/** A request to the API of a node. */
export interface AgentRequest {
  readonly method: 'GET' | 'POST' | 'PATCH'
  /** Path below `/api/v1`. */
  readonly path: string
  readonly query?: Readonly<Record<string, string | undefined>>
  /** Sent as JSON. */
  readonly body?: unknown
  /** The version that must still be current. */
  readonly ifMatch?: string
}

/** Calls a node's API with the key of the agent's user, so that roles, limits and the audit log apply. */
export interface AgentApi {
  /** URL of the node, for links to its page. */
  readonly url: string
  /** Returns the response, with the header `Flags-Warning` as `warning`. Throws ApiRejection. */
  request(request: AgentRequest): Promise<Record<string, unknown>>
}

/** The response to a rejected request. It names each fault by its path. */
interface Problem {
  readonly detail: string
  readonly status?: number
  readonly code?: string | undefined
  readonly errors?: readonly InputIssue[]
}

/** A node rejected a request. */
export class ApiRejection extends Error {
  readonly problem: Problem

  constructor(problem: Problem) {
    super('The node rejected the request.')
    this.problem = problem
  }
}

/** Returns the path of a flag in the API. Throws ApiRejection for `.` and `..`, which would name another path. */
export function flagPath(flag: string): string {
  if (!/^\.\.?$/.test(flag)) return `/flags/${encodeURIComponent(flag)}`
  throw new ApiRejection({ status: 404, code: 'FLAG_NOT_FOUND', detail: `There is no flag "${flag}".` })
}

export function segmentPath(segment: string): string {
  if (!/^\.{0,2}$/.test(segment)) return `/segments/${encodeURIComponent(segment)}`
  throw new ApiRejection({ status: 404, code: 'NOT_FOUND', detail: `There is no segment "${segment}".` })
}

/** Returns the environment that a node answers for: the named one, or else the only one of the key. */
export async function findEnvironment(
  api: AgentApi,
  { environment }: { readonly environment?: string | undefined },
): Promise<string> {
  if (environment !== undefined) return environment
  const { environments } = await api.request({ method: 'GET', path: '/whoami' })
  return Array.isArray(environments) && environments.length === 1 ? environments[0] : defaultEnvironment
}
