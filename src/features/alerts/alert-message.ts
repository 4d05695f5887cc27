import { bodyBytesMax } from '../../base/limits.ts'
import { decodeText } from '../../base/text/decode-text.ts'
import { AlertFacts, type AlertMessage, depthMax } from './alert-facts.ts'
import { JsonScanner } from './json-scanner.ts'

export type { AlertMessage }

/** Fields in which Amazon SNS and forms contain the message of the monitoring system as text. */
const envelopes: readonly unknown[] = ['Message', 'payload']

/**
 * Reads a JSON, form or plain text message from any monitoring system. JSON can be any size, because Alertmanager sends
 * all alerts of an outage in one message. Other formats are only read up to the first megabyte.
 */
export async function readAlert(body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<AlertMessage> {
  const facts = new AlertFacts()
  const decoder = new TextDecoder()
  const beginning: Uint8Array[] = []
  let bytes = 0
  let scanner: JsonScanner | undefined
  for await (const chunk of body) {
    // UTF-16 has a zero or a mark among its first two bytes.
    if (bytes === 0 && chunk[1] && isJson(String.fromCharCode(...chunk.subarray(0, 16)))) scanner = createScanner(facts)
    if (scanner) scanner.feed(decoder.decode(chunk, { stream: true }))
    else if (bytes < bodyBytesMax) beginning.push(chunk)
    bytes += chunk.length
  }
  const decoded = decodeText(Buffer.concat(beginning))
  if ('text' in decoded) scan(decoded.text, facts)
  return facts.message()
}

function isJson(text: string): boolean {
  return /^\s*[{[]/.test(text)
}

function scan(text: string, facts: AlertFacts, isInner = false): void {
  if (isJson(text)) createScanner(facts, isInner).feed(text)
  else for (const [name, value] of new URLSearchParams(text)) take(facts, isInner, [name], value)
}

function createScanner(facts: AlertFacts, isInner = false): JsonScanner {
  return new JsonScanner({ depthMax, charactersMax: bodyBytesMax }, (path, value) => take(facts, isInner, path, value))
}

function take(facts: AlertFacts, isInner: boolean, path: readonly (string | number)[], value: string): void {
  if (!isInner && path.length === 1 && envelopes.includes(path[0])) scan(value, facts, true)
  else facts.take(path, value)
}
