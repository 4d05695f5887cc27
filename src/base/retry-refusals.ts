import type { ErrorCode } from './errors.ts'

/** The codes of 503 with which a node promises that the request had no effect. */
const refusals: readonly ErrorCode[] = ['NOT_READY', 'OVERLOADED', 'STORAGE_UNAVAILABLE', 'CLOCK_UNTRUSTED']
/** A balancer that picks one of three nodes at random hits the same one nine times in 1 of 20,000 cases. */
const retryDelaysMs = [0, 0, 25, 25, 50, 100, 200, 400]

export async function isRefusal(response: Response): Promise<boolean> {
  if (response.status !== 503) return false
  const problem = (await response
    .clone()
    .json()
    .catch(() => null)) as { readonly code: ErrorCode } | null
  return problem !== null && refusals.includes(problem.code)
}

/** Sends a refused request again, because a load balancer usually passes it to another node. */
export async function retryRefusals(send: () => Promise<Response>): Promise<Response> {
  for (const delayMs of retryDelaysMs) {
    const response = await send()
    if (!(await isRefusal(response))) return response
    await new Promise((resolve) => setTimeout(resolve, delayMs))
  }
  return send()
}
