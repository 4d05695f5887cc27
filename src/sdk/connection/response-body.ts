import { isObject } from '../../base/is-object.ts'

/**
 * The response body in different versions of `fetch`: `node-fetch` returns a Node.js stream, and React Native has none.
 */
type Body = ReadableStream<Uint8Array> | AsyncIterable<Uint8Array> | null | undefined

/** Returns the body in chunks, or undefined if this `fetch` can only return it whole. */
export function readChunks(response: Response): AsyncIterable<Uint8Array> | undefined {
  const body = response.body as Body
  if (!body) return undefined
  // Without a reader, Node.js cancels the body when the garbage collector takes the response.
  if ('getReader' in body) return read(body.getReader())
  return Symbol.asyncIterator in body ? body : undefined
}

/** Some browsers cannot iterate over a web stream. */
async function* read(reader: ReadableStreamDefaultReader<Uint8Array>): AsyncGenerator<Uint8Array> {
  for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value
}

/** Parses a JSON object. Returns an empty object for any other input. */
export function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text)
    if (isObject(value)) return value
  } catch {
    // The same result applies.
  }
  return {}
}
