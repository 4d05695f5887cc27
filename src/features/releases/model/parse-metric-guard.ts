import { metricQueryLengthMax } from '../../../base/limits.ts'
import type { MetricGuard } from '../../../evaluation/model/model.ts'

const mirrored = { '>': '<', '>=': '<=', '<': '>', '<=': '>=' } as const

/** PromQL, and a copy of the same length in which strings and everything in brackets are blanked out. */
interface Expression {
  readonly text: string
  readonly topLevel: string
}

/** Splits an alert rule's expression into its query and limit. Returns a string with advice if that is not possible. */
export function parseMetricGuard(input: string): MetricGuard | string {
  const expression = scan(input.trim().replace(/^expr: (?:[|>]-?\s)?/, ''))
  if (!expression) return 'A bracket or quote is not closed.'
  const { text, topLevel } = expression
  // These bind more loosely than a comparison, so the limit would only apply to part of the query.
  const words = topLevel.toLowerCase().split(/[^\w:]/)
  if (words.includes('or'))
    return 'Use a separate condition for each side of "or", or add parentheses: (ERRORS or vector(0)) > 5.'
  if (words.includes('and') || words.includes('unless'))
    return 'The limit must apply to the whole query, so move it to the end: (RATIO and TRAFFIC > 1) > 0.02.'

  const [comparison, ...others] = topLevel.matchAll(/[<>]=?|[=!]=?/g)
  if (!comparison || others.length > 0 || !(comparison[0] in mirrored))
    return 'Compare one query with a number, using >, >=, < or <=. For example: checkout:error_ratio > 0.02.'
  const op = comparison[0] as MetricGuard['op']
  const left = text.slice(0, comparison.index).trim()
  const right = text
    .slice(comparison.index + op.length)
    .replace(/^ ?bool(?![\w:])/i, '')
    .trim()
  const guard = Number.isFinite(parseLimit(left))
    ? { query: right, op: mirrored[op], limit: parseLimit(left) }
    : { query: left, op, limit: parseLimit(right) }
  if (guard.query === '') return 'The query is missing.'
  if (guard.query.length > metricQueryLengthMax) return 'The query is too long. Use a recording rule.'
  return Number.isFinite(guard.limit) ? guard : 'The limit must be a plain number, such as 0.02 for 2%.'
}

function parseLimit(text: string): number {
  return Number(scan(text)?.text || Number.NaN)
}

/** Puts PromQL on one line, without comments or enclosing parentheses. Returns undefined if it is unbalanced. */
function scan(input: string): Expression | undefined {
  let [text, topLevel, depth] = ['', '', 0]
  for (const token of tokenize(input)) {
    const isSpace = /^[\s#]/.test(token)
    if (isSpace && (text === '' || text.endsWith(' '))) continue
    if (')]}'.includes(token)) depth--
    if (depth < 0) return undefined
    const kept = isSpace ? ' ' : token
    text += kept
    topLevel += depth > 0 || kept.length > 1 ? ' '.repeat(kept.length) : kept
    if ('([{'.includes(token)) depth++
  }
  if (depth > 0) return undefined
  return /^\( *\) ?$/.test(topLevel) ? scan(text.trim().slice(1, -1)) : { text, topLevel }
}

/** Yields each string and comment as a whole, and everything else one character at a time. */
function* tokenize(input: string): Iterable<string> {
  for (let start = 0, end = 0; start < input.length; start = ++end) {
    const first = input.charAt(start)
    if ('"\'`#'.includes(first)) {
      const closing = first === '#' ? '\n' : first
      const hasEscapes = first === '"' || first === "'"
      end++
      while (end < input.length && input[end] !== closing) end += hasEscapes && input[end] === '\\' ? 2 : 1
    }
    yield input.slice(start, end + 1)
  }
}
