import type { z } from 'zod'
import type { InputIssue } from '../../../base/errors.ts'
import { issuesSentMax } from '../../../base/limits.ts'
import { areSimilar } from './similar-names.ts'
import { formatPath, joinPath } from './well-formed.ts'

type Issue = z.core.$ZodIssue

const knownMark = 'known: '

/**
 * Pass this to `safeParse` so that issues about unknown properties can suggest similar ones. Zod's final errors do not
 * include the schema, so the known names travel in the message, which users never see.
 */
export const withKnownNames: z.core.ParseContext<Issue> = {
  error: ({ code, inst }) =>
    code === 'unrecognized_keys' && inst && 'shape' in inst._zod.def
      ? knownMark + Object.keys(inst._zod.def.shape as object).join(' ')
      : undefined,
}

/** Converts Zod errors to input issues with API-style paths. Each unknown property gets its own issue. */
export function toShapeIssues(error: z.ZodError | undefined): InputIssue[] {
  return (error?.issues ?? []).flatMap((issue) => flatten(issue, []))
}

function flatten(issue: Issue, prefix: readonly PropertyKey[]): InputIssue[] {
  const path = [...prefix, ...issue.path]
  if (issue.code === 'unrecognized_keys') {
    const isNamed = issue.message.startsWith(knownMark) && issue.keys.length <= suggestionsMax
    const known = isNamed ? issue.message.slice(knownMark.length).split(' ') : []
    return issue.keys.slice(0, issuesSentMax).map((key) => ({
      path: joinPath(formatPath(path), key),
      message: `is not a known property${suggestion(key, known)}`,
    }))
  }
  if (issue.code === 'invalid_union' && issue.errors.length > 0) {
    const rivals = rivalProperties(issue.errors)
    if (rivals.length > 1)
      return [{ path: formatPath(path), message: `has ${rivals.join(' and ')}: only one is allowed` }]
    return meant(issue.errors).flatMap((inner) => flatten(inner, path))
  }
  if (issue.code === 'invalid_key') {
    return issue.issues.map((inner) => ({ path: formatPath(path), message: `has an invalid name: ${inner.message}` }))
  }
  if (issue.code === 'invalid_format' && issue.format === 'datetime')
    return [{ path: formatPath(path), message: 'must be a date with time and zone, such as 2027-01-31T00:00:00Z' }]
  return [{ path: formatPath(path), message: worded(issue.message), cause: classifyIssue(issue) }]
}

function classifyIssue(issue: Issue): InputIssue['cause'] {
  if (issue.code === 'invalid_format') return { code: 'WRONG_FORMAT' }
  if ((issue.code !== 'too_big' && issue.code !== 'too_small') || issue.origin !== 'number' || !issue.inclusive)
    return undefined
  return issue.code === 'too_big'
    ? { code: 'TOO_HIGH', limit: Number(issue.maximum) }
    : { code: 'TOO_LOW', limit: Number(issue.minimum) }
}

/** With more or longer unknown names, a request would cost too much time. */
const suggestionsMax = 20
const suggestedCharactersMax = 100

function suggestion(key: string, known: readonly string[]): string {
  if (key.length > suggestedCharactersMax) return ''
  const letters = (name: string) => name.replaceAll(/[-_]/g, '')
  const similar = known.find((name) => areSimilar(letters(name), letters(key)))
  return similar === undefined ? '' : ` (did you mean ${similar}?)`
}

const limits: Readonly<Record<string, string>> = {
  '<': 'less than',
  '<=': 'at most',
  '>': 'more than',
  '>=': 'at least',
}

/** Replaces `Too small: expected array to have >=1 items` by `must have at least 1 item`. */
function worded(message: string): string {
  return message
    .replace(/^Invalid input: /, '')
    .replace(/^Too \w+: expected \w+ to (be|have) ([<>]=?)/, (_, verb, sign) => `must ${verb} ${limits[sign]} `)
    .replace(/ 1 (item|character)s$/, ' 1 $1')
}

/** Returns the properties of an object that are valid alternatives of a union, but exclude each other. */
function rivalProperties(alternatives: readonly Issue[][]): string[] {
  const unknown = alternatives.flatMap((issues) => {
    const [issue, ...others] = issues
    return issue?.code === 'unrecognized_keys' && issue.path.length === 0 && others.length === 0 ? [issue.keys] : []
  })
  return [...new Set(unknown.flat())].filter((key) => !unknown.every((keys) => keys.includes(key))).sort()
}

/** Selects the intended alternative of a union: its properties match, or else it has the fewest errors. */
function meant(alternatives: readonly Issue[][]): readonly Issue[] {
  const score = (issues: readonly Issue[]) =>
    issues.reduce((sum, issue) => {
      if (issue.code !== 'unrecognized_keys') return sum + 1
      return sum + issue.keys.length * (issue.path.length === 0 ? 1_000 : 1)
    }, 0)
  return alternatives.reduce((best, issues) => (score(issues) < score(best) ? issues : best))
}
