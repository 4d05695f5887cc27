import type { ClusterClock } from './cluster-clock.ts'
import { clockSkewMsMax } from './limits.ts'
import { isRefusal } from './retry-refusals.ts'

/** A healthy node can take 2 seconds to answer a write, because it waits that long for a hung peer. */
const hedgeAfterMs = 3_000
const attemptsMax = 5
const roundTripMsMax = 15_000
/** Limits how long a wrong clock can extend the wait for copies to expire. */
const extraWaitMsMax = 30_000
const unansweredWarning =
  'the switch-off was resent, because a node or proxy was slow. A node on 0.5.0 or older can still apply the extra copy after you turn the flag back on'

export interface Attempt {
  readonly headers?: Readonly<Record<string, string>>
  readonly signal?: AbortSignal
  readonly cache?: 'no-store'
}

interface Copies {
  readonly stopId: string
  /** When each unanswered copy expires, by the cluster's clock. */
  readonly deadlines: Map<Attempt, number>
}

type Send = (attempt: Attempt) => Promise<Response>
export type Hedge = (send: Send) => Promise<Response>

/**
 * Sends a read or a switch-off again while it goes unanswered. A load balancer without health checks, such as nginx,
 * keeps passing requests to a hung node, but usually gives the next attempt to another one. Other writes are sent once.
 *
 * Use the returned function for every retry of the same request, so that it tracks all copies of a switch-off.
 */
export function hedgeRequest(kind: 'read' | 'switch-off' | 'other', clock: ClusterClock): Hedge {
  const copies: Copies = { stopId: crypto.getRandomValues(new Uint32Array(4)).join('-'), deadlines: new Map() }
  return (fetchOnce) => {
    const send: Send = async (attempt) => {
      const sentMs = Date.now()
      const response = await fetchOnce(attempt)
      if (kind === 'read') clock.roundTripMs = Math.min(Math.max(0, Date.now() - sentMs), roundTripMsMax)
      clock.onResponse(response)
      return response
    }
    if (kind === 'other') return send({})
    return kind === 'read' ? raceAttempts(send) : raceSwitchOffs(send, copies, clock)
  }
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

/**
 * Ensures that no abandoned copy can undo a later request to turn the flag on:
 * 1. Each copy has a deadline, and this only resolves once the unanswered ones have expired.
 * 2. A node that hangs after accepting its copy has stored the same stop as the winner, so ending one ends both.
 */
async function raceSwitchOffs(send: Send, { stopId, deadlines }: Copies, clock: ClusterClock): Promise<Response> {
  let allowanceMs = clock.roundTripMs + hedgeAfterMs
  const winner = await raceAttempts(async (attempt) => {
    for (;;) {
      const sentMs = Date.now()
      const deadlineMs = clock.nowMs() + allowanceMs
      deadlines.set(attempt, deadlineMs)
      const response = await send({
        ...attempt,
        headers: { 'flags-deadline': String(deadlineMs), 'flags-stop-id': stopId },
      })
      // A proxy's error says nothing about the copy that it has passed on.
      if (response.status < 500 || (await isRefusal(response))) deadlines.delete(attempt)
      const lateMs = Number(response.headers.get('flags-late-ms'))
      if (!lateMs) return response
      // We are still waiting, so neither a slow node nor a wrong clock may block the switch-off.
      clock.setTime(deadlineMs + lateMs)
      allowanceMs = Date.now() - sentMs + hedgeAfterMs
      await response.body?.cancel()
    }
  })
  if (!winner.ok || deadlines.size === 0) return winner
  const leftMs = Math.max(...deadlines.values()) + clockSkewMsMax - clock.nowMs()
  if (leftMs > 0) await new Promise((resolve) => setTimeout(resolve, Math.min(leftMs, allowanceMs + extraWaitMsMax)))
  const headers = new Headers(winner.headers)
  headers.set('flags-warning', [headers.get('flags-warning'), unansweredWarning].filter(Boolean).join('; '))
  return new Response(await winner.text(), { status: winner.status, headers })
}
