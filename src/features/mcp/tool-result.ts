import type { CallToolResult } from '@modelcontextprotocol/server'

/** Maximum characters of a tool's answer, about 6,000 tokens. */
const resultCharactersMax = 20_000

/**
 * Returns a result as JSON within the limit. Shortens the list `list` from its end, and omits other large properties
 * as a whole, because an agent could write a shortened one back. `omitted` then suggests a narrower request.
 */
function resultText(result: object, list?: string): string {
  const shown: Record<string, unknown> = { ...result }
  const omitted = new Set<string>()
  let text = JSON.stringify(shown)
  while (text.length > resultCharactersMax) {
    const [name, value] = findLargestProperty(shown)
    if (name === list && Array.isArray(value) && value.length > 1) shown[name] = value.slice(0, value.length / 2)
    else delete shown[name]
    omitted.add(name)
    const advice = `Parts of ${[...omitted].join(', ')} are missing, because the answer is limited to ${resultCharactersMax} characters. Request less, such as one environment or a shorter period.`
    text = JSON.stringify({ ...shown, omitted: advice })
  }
  return text
}

function findLargestProperty(result: Record<string, unknown>): [string, unknown] {
  const measureJson = (value: unknown) => JSON.stringify(value)?.length ?? 0
  return Object.entries(result).reduce((largest, one) =>
    measureJson(one[1]) > measureJson(largest[1]) ? one : largest,
  )
}

/** Returns the result of a tool. `list` is the property that can be shortened. */
export function toToolResult(result: object, list?: string): CallToolResult {
  return { content: [{ type: 'text', text: resultText(result, list) }] }
}

export function toToolError(problem: object): CallToolResult {
  return { ...toToolResult(problem), isError: true }
}
