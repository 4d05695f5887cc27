declare module 'autocannon' {
  interface Options {
    readonly url: string
    readonly headers?: Readonly<Record<string, string>>
    readonly connections: number
    readonly pipelining?: number
    /** Seconds. */
    readonly duration: number
    /** Each connection sends them in turn. */
    readonly requests?: readonly {
      readonly method: 'GET' | 'POST'
      readonly path: string
      readonly headers: Readonly<Record<string, string>>
      readonly body?: string
    }[]
  }
  interface Result {
    readonly requests: { readonly average: number; readonly total: number }
    readonly latency: { readonly p50: number; readonly p99: number }
    readonly errors: number
    readonly '4xx': number
    readonly '5xx': number
  }
  export default function autocannon(options: Options): Promise<Result>
}
