import { setTimeout as delay } from 'node:timers/promises'
import { type Random, randomInteger } from '../../src/base/random.ts'

const flagCount = 100
/** Few, because the node remembers deleted segments for 30 days. */
const segmentCount = 20
/** Longer than any response of a busy machine. */
const timeoutMs = 30_000

type Request = readonly [method: string, path: string, body?: object]

const segment = (i: number) => `/segments/s${i % segmentCount}`

/** The kinds of requests, each with its share in percent. */
const mix: readonly (readonly [share: number, request: (flag: string, user: string, i: number) => Request])[] = [
  [55, (flag, user) => ['GET', `/flags/${flag}/evaluate?user_id=${user}`]],
  [10, (_, user) => ['POST', '/ofrep/v1/evaluate/flags', { context: { targetingKey: user } }]],
  [10, (flag, user) => ['POST', '/evaluate', { flagKey: flag, context: { user_id: user } }]],
  [8, (flag, _, i) => ['PATCH', `/flags/${flag}`, { description: `change ${i}` }]],
  [5, (_, user) => ['POST', '/track', { events: [{ event: 'purchase', context: { user_id: user } }] }]],
  [3, (_, user, i) => ['PUT', segment(i), { key: `s${i % segmentCount}`, included: [user] }]],
  [3, (_flag, _user, i) => ['DELETE', segment(i)]],
  [2, (flag) => ['GET', `/flags/${flag}/audit`]],
  [2, () => ['GET', '/flags']],
  [2, () => ['GET', '/mesh']],
]

const drawn = mix.flatMap(([share, request]) => Array.from({ length: share }, () => request))

export interface Load {
  /** Requests so far, and those without a response of 2xx or 404, which a deleted segment returns. */
  readonly counts: { sent: number; failed: number }
  stop(): Promise<void>
}

/** Sends `perSecond` requests to the nodes, one after another, and holds an event stream at each node for a minute. */
export async function startLoad(urls: readonly string[], perSecond: number, random: Random): Promise<Load> {
  const counts = { sent: 0, failed: 0 }
  const stopped = new AbortController()
  const send = async (url: string, [method, path, body]: Request) => {
    counts.sent++
    const init = body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    try {
      const response = await fetch(url + path, { method, signal: AbortSignal.timeout(timeoutMs), ...init })
      await response.arrayBuffer()
      if (!response.ok && response.status !== 404) counts.failed++
    } catch {
      counts.failed++
    }
  }
  for (let i = 0; i < flagCount; i++) await send(urls[0]!, ['POST', '/flags', { key: `flag-${i}`, enabled: true }])

  const follow = async (url: string) => {
    while (!stopped.signal.aborted) {
      const signal = AbortSignal.any([stopped.signal, AbortSignal.timeout(60_000)])
      const read = async () => {
        for await (const _ of (await fetch(`${url}/stream`, { signal })).body!);
      }
      await read().catch(() => undefined)
    }
  }
  const ask = async () => {
    for (let i = 0; !stopped.signal.aborted; i++) {
      const request = drawn[randomInteger(random, drawn.length)]!
      const [flag, user] = [`flag-${randomInteger(random, flagCount)}`, `user-${randomInteger(random, 1_000)}`]
      void send(urls[i % urls.length]!, request(flag, user, i))
      await delay(1_000 / perSecond)
    }
  }
  const running = [ask(), ...urls.map(follow)]
  return {
    counts,
    async stop() {
      stopped.abort()
      await Promise.all(running)
    },
  }
}
