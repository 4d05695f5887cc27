import { findColumnName } from '../../base/text/column-name.ts'
import { formatList } from '../../base/text/list-text.ts'
import { findDecimalId, findRoundedId } from '../../base/text/rounded-id.ts'
import { sumLabel } from '../input/table-column.ts'

/** Lines above a header that count as the title of a report. */
const titleLinesMax = 10

/** Returns warnings about ids that a spreadsheet or pandas has converted to numbers. */
export function convertedIdWarnings(users: readonly string[]): readonly string[] {
  const rounded = findRoundedId(users)
  const decimal = findDecimalId(users)
  const advice = 'Format the column as text, and enter the ids again'
  if (rounded !== undefined) return [`${rounded} looks like a number that a spreadsheet rounded. ${advice}`]
  if (decimal === undefined) return []
  return [
    `ids such as ${decimal} have decimals, so they do not match the user ${Number.parseInt(decimal, 10)}. ${advice}`,
  ]
}

/**
 * Warns if a report's title, header, comments or totals were read as users. `formatCommand` returns the command that
 * fixes the segment.
 */
export function reportLineWarnings(
  users: readonly string[],
  isFile: boolean,
  formatCommand: (options: string) => string,
): readonly string[] {
  // An empty text stands for the missing users after a header.
  const header = findColumnName(isFile ? [...users, ''] : users)
  const at = header === undefined ? -1 : users.indexOf(header)
  const isOther = (user: string, index: number) =>
    (index < at && at <= titleLinesMax) || user.startsWith('# ') || (index === users.length - 1 && sumLabel.test(user))
  const lines = users
    .filter((user, index) => index === at || (isFile && isOther(user, index)))
    .slice(0, 2 * titleLinesMax)
  if (lines.length === 0) return []
  const quoted = lines.map((line) => JSON.stringify(line))
  const removal = formatCommand(`--remove ${lines.map((line) => JSON.stringify(formatList([line]))).join(' ')}`)
  if (lines.length > 1) return [`${quoted.join(', ')} look like lines of a report, not users. Remove them: ${removal}`]
  return [
    `${quoted[0]} looks like ${at === -1 ? 'a line of a report' : 'the header of a column'}. Remove it: ${removal}`,
  ]
}
