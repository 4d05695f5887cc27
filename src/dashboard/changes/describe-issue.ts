import { formatWarning } from '../../authoring/description/format-warning.ts'
import { pathLabel, splitEnvironmentPath, splitResourcePath } from '../../authoring/description/part-labels.ts'
import { capitalize, isSentence } from '../../authoring/description/words.ts'
import type { InputIssue } from '../../base/errors.ts'
import { formatCount } from '../components/format.ts'
import { taskTexts } from '../texts/tasks.ts'

const t = taskTexts.faults

/** Describes an issue that the node found in a flag or an imported file, in the dashboard's wording. */
export function describeIssue(issue: InputIssue): string {
  // Only warnings have a code.
  if ('code' in issue) return formatWarning(issue)
  const { path, message } = issue
  if (isSentence(message)) return message
  const { resource = '', key: subject = capitalize(resource), rest } = splitResourcePath(path)
  const { environment } = splitEnvironmentPath(rest)
  const name = pathLabel(rest)
  const said = path.endsWith('.segment') && issue.cause?.code === 'WRONG_FORMAT' ? t.noSegment : translated(issue)
  const part = [name, environment && t.inEnvironment(environment)].filter(Boolean).join(' ')
  const place = [subject, part].filter(Boolean).join(', ')
  return place === '' ? capitalize(said) : `${place}: ${said}`
}

/** Warnings after a message, which covers a part of the page. */
const warningsMax = 3

/** Appends the first warnings to a message, and says how many more there are. */
export function withWarnings(text: string, warnings: readonly InputIssue[]): string {
  const more = warnings.length - warningsMax
  const shown = warnings.slice(0, warningsMax).map(describeIssue)
  const sentences = [text, ...shown, ...(more > 0 ? [t.moreWarnings(more)] : [])]
  return sentences.map((sentence) => sentence.replace(/\.$/, '')).join('. ')
}

/** Describes an issue next to its field: `At most 1,000`. */
export function describeFieldIssue(issue: InputIssue): string {
  return capitalize(translated(issue))
}

/** Separates the issues that a node reports as one text, such as `rules[0].if.segment refers to …; rules[1] …`. */
export function parseIssues(text: string): readonly InputIssue[] {
  const parts = text === '' ? [] : text.split('; ')
  return parts.map((part) => {
    const [, path = '', message = part] =
      /^((?:environments|fallthrough|overrides|prerequisites|rules)\b\S*) (.*)$/.exec(part) ?? []
    return { path, message }
  })
}

/** Replaces messages about internal values. */
function translated({ message, cause }: InputIssue): string {
  if (cause?.code === 'WRONG_SUM') return t.sum(cause.sum / 100)
  if (cause?.code === 'NO_VALUES') return t.noValue
  if (cause?.code === 'TOO_HIGH') return `at most ${formatCount(cause.limit)}`
  if (cause?.code === 'TOO_LOW') return `at least ${formatCount(cause.limit)}`
  return message.replaceAll(/\brules\[(\d{1,5})\]/g, (_, index) => t.rule(Number(index) + 1))
}
