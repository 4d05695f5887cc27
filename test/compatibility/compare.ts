import type { ReceivedResponse, Responses } from './questions.ts'

/** Differences reported for one response. */
const reportedMax = 5
const valueCharactersMax = 200

/**
 * Describes where answers differ from the recorded ones, one text for each difference. A response may have additional
 * fields.
 */
export function changedResponses(recorded: Responses, current: Responses): string[] {
  return Object.entries(recorded).flatMap(([question, was]) => {
    const is = current[question]
    if (!is) return [`${question}: not answered`]
    const found = [...differences(expand(was), expand(is))]
    return found.slice(0, reportedMax).map((difference) => `${question}: ${difference}`)
  })
}

function* differences(was: unknown, is: unknown, path = ''): Generator<string, void> {
  if (was === is) return
  if (!isContainer(was) || !isContainer(is) || Array.isArray(was) !== Array.isArray(is)) {
    yield `${path} was ${shorten(was)} and is ${shorten(is)}`
    return
  }
  if (Array.isArray(was) && Array.isArray(is) && was.length !== is.length)
    yield `${path} had ${was.length} items and has ${is.length}`
  for (const name of Object.keys(was)) yield* differences(was[name], is[name], path === '' ? name : `${path}.${name}`)
}

function isContainer(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null
}

function shorten(value: unknown): string {
  return String(JSON.stringify(value)).slice(0, valueCharactersMax)
}

/**
 * Replaces the squeezed results of a batch (see questions.ts) by a result for each context, so that a difference names
 * the context.
 */
function expand({ status, body }: ReceivedResponse): ReceivedResponse {
  if (!isContainer(body) || !Array.isArray(body.kinds) || !body.of) return { status, body }
  const { kinds, of } = body as { readonly kinds: string[]; readonly of: string | number[] }
  const indexes = typeof of === 'string' ? [...of].map((digit) => Number.parseInt(digit, 36)) : of
  return { status, body: { contexts: indexes.map((index) => kinds[index]) } }
}
