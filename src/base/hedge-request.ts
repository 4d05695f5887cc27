/** A healthy node can take 2 seconds to answer a write, because it waits that long for a hung peer. */
const hedgeAfterMs = 3_000
const attemptsMax = 5

export interface Attempt {
  readonly headers?: Readonly<Record<string, string>>
  readonly signal?: AbortSignal
  readonly cache?: 'no-store'
}

type Send = (attempt: Attempt) => Promise<Response>

/**
 * Sends a read or a switch-off again while it goes unanswered. A load balancer without health checks, such as nginx,
 * keeps passing requests to a hung node, but usually gives the next attempt to another one. Other writes are sent once.
 */
export function hedgeRequest(kind: 'read' | 'switch-off' | 'other', send: Send): Promise<Response> {
  if (kind === 'other') return send({})
  return raceAttempts(kind === 'read' ? send : withDeadline(send))
}

/** Only the first attempt may fail the request, because the others can fail just for being duplicates. */
async function raceAttempts(send: Send): Promise<Response> {
  const first = new AbortController()
  const attempts = new Set([first])
  const { promise, resolve, reject } = Promise.withResolvers<readonly [AbortController, Response]>()
  send({ signal: first.signal }).then((response) => resolve([first, response]), reject)
  const timer = setInterval(async () => {
    const attempt = new AbortController()
    if (attempts.add(attempt).size === attemptsMax) clearInterval(timer)
    // Browsers make a cacheable request wait for an identical one.
    const response = await send({ signal: attempt.signal, cache: 'no-store' }).catch(() => undefined)
    if (response && response.status < 500 && ![412, 429].includes(response.status)) resolve([attempt, response])
  }, hedgeAfterMs)
  try {
    const [winner, response] = await promise
    attempts.delete(winner)
    return response
  } finally {
    clearInterval(timer)
    for (const attempt of attempts) attempt.abort()
  }
}

/** Without a deadline, a hung node would apply its copy when it wakes up, even if the flag is back on by then. */
function withDeadline(send: Send): Send {
  let allowanceMs = hedgeAfterMs
  return async (attempt) => {
    for (;;) {
      const allowedMs = allowanceMs
      const response = await send({ ...attempt, headers: { 'flags-deadline': String(Date.now() + allowedMs) } })
      const lateMs = Number(response.headers.get('flags-late-ms'))
      if (!lateMs) return response
      // We are still waiting, so neither a slow node nor a wrong clock may block the switch-off.
      allowanceMs = allowedMs + lateMs + hedgeAfterMs
      await response.body?.cancel()
    }
  }
}
