import { setTimeout as delay } from 'node:timers/promises'
import { adminKey } from './service.ts'

const writeEveryMs = 200
const evaluateEveryMs = 50
/** Makes a segment or flag exceed a datagram, so that it has to travel over TCP. */
const padding = Array.from({ length: 60 }, () => crypto.randomUUID())

export interface Exchange {
  readonly startedMs: number
  readonly tookMs: number
  /** 0 without a response. */
  readonly status: number
  readonly body: Record<string, unknown>
  /** True if the response says that the write may be overwritten. */
  readonly isWarned: boolean
}

export async function send(
  url: string,
  method: string,
  path: string,
  content?: object,
  key = adminKey,
): Promise<Exchange> {
  const startedMs = performance.now()
  const headers = { 'x-api-key': key, ...(content && { 'content-type': 'application/json' }) }
  const response = await fetch(url + path, { method, headers, body: JSON.stringify(content) }).catch(() => undefined)
  const body = ((await response?.json().catch(() => undefined)) ?? {}) as Exchange['body']
  const isWarned = response?.headers.get('flags-warning')?.includes('may be overwritten') === true
  return { startedMs, tookMs: performance.now() - startedMs, status: response?.status ?? 0, body, isWarned }
}

/**
 * Sends requests on a fixed schedule, and never retries. All writes add a user to one segment, so any two that run out
 * of order lose one. A flag's value counts up meanwhile, which exposes stale evaluations.
 */
export class Traffic {
  readonly writes: (Exchange & { readonly user: string })[] = []
  readonly evaluations: (Exchange & { readonly isStale: boolean })[] = []
  readonly #url: string
  #loops: Promise<void>[] = []
  #confirmedValue = 0
  #isStopped = false

  constructor(url: string) {
    this.#url = url
  }

  async start(): Promise<void> {
    await send(this.#url, 'POST', '/segments', { key: 'beta', included: padding })
    const { status, body } = await this.#setCounter(0)
    if (status !== 201) throw new Error(`Cannot create a flag: ${JSON.stringify(body)}`)
    const key = String((await send(this.#url, 'POST', '/keys', { name: 'shop', role: 'evaluate' })).body.secret)
    this.#loops = [
      this.#every(writeEveryMs, () => this.#addUser()),
      this.#every(evaluateEveryMs, () => this.#evaluate(key)),
      this.#countUp(),
    ]
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#loops)
  }

  async #every(ms: number, request: () => Promise<void>): Promise<void> {
    const requests = []
    for (; !this.#isStopped; await delay(ms)) requests.push(request())
    await Promise.all(requests)
  }

  async #addUser(): Promise<void> {
    const user = crypto.randomUUID()
    this.writes.push({ ...(await send(this.#url, 'POST', '/segments/beta/users', { add: [user] })), user })
  }

  async #evaluate(key: string): Promise<void> {
    const expected = this.#confirmedValue
    const exchange = await send(
      this.#url,
      'POST',
      '/ofrep/v1/evaluate/flags/counter',
      { context: { targetingKey: 'u' } },
      key,
    )
    this.evaluations.push({ ...exchange, isStale: Number.parseInt(String(exchange.body.value), 10) < expected })
  }

  async #countUp(): Promise<void> {
    for (let value = 1; !this.#isStopped; value++) {
      if ((await this.#setCounter(value)).status === 200) this.#confirmedValue = value
      await delay(1_000)
    }
  }

  #setCounter(value: number): Promise<Exchange> {
    const variations = { on: `${value} ${padding}`, off: '-1' }
    return send(this.#url, 'PUT', '/flags/counter', {
      enabled: true,
      type: 'string',
      variations,
      offVariation: 'off',
      fallthrough: { variation: 'on' },
    })
  }
}
