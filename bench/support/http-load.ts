import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import autocannon from 'autocannon'

export interface Round {
  readonly requestsPerSecond: number
  /** Processor time of the server, in microseconds. */
  readonly cpuUsPerRequest: number
  readonly p99Ms: number
}

export const connections = 32
/** Pipelined requests per connection. Enough to make the server the bottleneck instead of its driver. */
export const pipelining = 8

/** A server process (see http-served.ts) under load from autocannon. */
export class ServerUnderLoad<Ready> {
  readonly ready: Ready
  readonly #child: ChildProcess

  private constructor(child: ChildProcess, ready: Ready) {
    this.#child = child
    this.ready = ready
  }

  /** Starts a file in `bench/`. `ready` is its first message. */
  static async start<Ready>(file: string, options: readonly string[] = []): Promise<ServerUnderLoad<Ready>> {
    const child = fork(new URL(`../${file}`, import.meta.url), options)
    const [ready] = (await once(child, 'message')) as [Ready]
    return new ServerUnderLoad(child, ready)
  }

  /** Sends as many requests as possible for `seconds`. Throws if one fails or is rejected. */
  async measure(url: string, seconds: number, headers: Readonly<Record<string, string>> = {}): Promise<Round> {
    const before = await this.#cpuUs()
    const answered = await autocannon({ url, headers, connections, pipelining, duration: seconds })
    const { requests, latency, errors } = answered
    const rejected = answered['4xx'] + answered['5xx']
    if (errors + rejected > 0) throw new Error(`${errors} errors and ${rejected} refusals from ${url}`)
    const used = (await this.#cpuUs()) - before
    return { requestsPerSecond: requests.average, cpuUsPerRequest: used / requests.total, p99Ms: latency.p99 }
  }

  stop(): void {
    this.#child.disconnect()
  }

  async #cpuUs(): Promise<number> {
    this.#child.send('cpu')
    const [message] = (await once(this.#child, 'message')) as [{ cpuUs: number }]
    return message.cpuUs
  }
}

/** Rounds the figures for a table. */
export function rounded({ requestsPerSecond, cpuUsPerRequest, p99Ms }: Round): object {
  return {
    'requests/s': Math.round(requestsPerSecond),
    'cpu us/request': Number(cpuUsPerRequest.toFixed(1)),
    'p99 ms': p99Ms,
  }
}
