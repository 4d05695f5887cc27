import { createTestbed, type Testbed } from '../../../http/testbed.ts'

export const split = (on: number) => [
  { variation: 'on', weight: on },
  { variation: 'off', weight: 10_000 - on },
]

export const ids = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => `user-${from + index}`)

/** Creates a node without a mesh, and functions that send it subjects through its API. */
export async function createVisited() {
  const { send } = await createTestbed()
  async function call<Result = unknown>(
    method: Parameters<Testbed['send']>[0],
    path: string,
    body?: object,
  ): Promise<Result> {
    const { status, json } = await send(method, path, body)
    if (status >= 300) throw new Error(`${method} ${path} answers ${status}: ${JSON.stringify(json)}`)
    return json as Result
  }

  /**
   * Evaluates the flag for each subject and reports `event` for some of them. `rate` is the percentage by variation.
   */
  async function visit(flagKey: string, event: string, subjects: readonly string[], rate: Record<string, number>) {
    for (let from = 0; from < subjects.length; from += 1_000) {
      const contexts = subjects.slice(from, from + 1_000).map((targetingKey) => ({ targetingKey }))
      const requests = contexts.map((context) => ({ flagKey, context }))
      const { results } = await call<{ results: { variation: string }[] }>('POST', '/evaluate/batch', { requests })
      const events = contexts
        .filter((_, index) => (index * 37) % 100 < (rate[results[index]?.variation ?? ''] ?? 0))
        .map((context) => ({ event, context }))
      if (events.length > 0) await call('POST', '/track', { events })
    }
  }
  return { call, visit }
}
