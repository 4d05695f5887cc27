/** The responses of a node by route. The last one of each route repeats. */
export interface Script {
  readonly ruleset: readonly (() => Response)[]
  readonly stream?: readonly (() => Response)[]
}

export interface Asked {
  readonly path: string
  readonly atMs: number
}

/** Replaces the network with a node that can send responses that a healthy one never sends. */
export function scriptedNode({ ruleset, stream = [] }: Script): {
  readonly fetch: typeof fetch
  readonly asked: Asked[]
} {
  const asked: Asked[] = []
  const left = { '/ruleset': [...ruleset], '/stream': [...stream] }
  return {
    asked,
    async fetch(url, request) {
      const path = new URL(String(url)).pathname
      asked.push({ path, atMs: Date.now() })
      const results = path === '/ruleset' || path === '/stream' ? left[path] : []
      const evaluate = results.length > 1 ? results.shift() : results[0]
      const response = evaluate?.() ?? new Response('', { status: 404 })
      request?.signal?.throwIfAborted()
      return endedBy(response, request?.signal)
    },
  }
}

export function rulesetOf(root: string, value: string, more: object = {}): () => Response {
  const flag = { key: 'flag', version: root, variations: { x: value }, enabled: true, fallthrough: { variation: 'x' } }
  return () => Response.json({ format: 1, root, flags: [flag], segments: [], ...more })
}

/** Returns a stream that sends these texts and stays open. */
export function streamOf(...texts: readonly string[]): () => Response {
  return () => {
    const encoder = new TextEncoder()
    const body = new ReadableStream({
      start(controller) {
        for (const text of texts) controller.enqueue(encoder.encode(text))
      },
    })
    return new Response(body, { headers: { 'content-type': 'text/event-stream' } })
  }
}

/** Fails the read after an abort, as the real fetch does. */
function endedBy(response: Response, signal: AbortSignal | null | undefined): Response {
  if (!response.body || !signal) return response
  const { readable, writable } = new TransformStream()
  response.body.pipeTo(writable, { signal }).catch(() => undefined)
  return new Response(readable, response)
}

export function isGoodbye(request: RequestInit | undefined): boolean {
  return String(request?.body).startsWith('{"confirm":"goodbye:')
}
