import { parseJson } from '../base/json/parse-json.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Encodes the value of a counter register as JSON. */
export function writeJson(value: unknown): Uint8Array {
  return encoder.encode(JSON.stringify(value))
}

/** Returns undefined if the value is not JSON, because newer nodes may use other formats. Callers check the content. */
export function readJson(value: Uint8Array | null): unknown {
  try {
    return parseJson(decoder.decode(value ?? undefined))
  } catch {
    return undefined
  }
}
