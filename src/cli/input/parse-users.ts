import { findLikelyJsonCause } from '../../base/json/find-likely-cause.ts'
import { columnNames } from '../../base/text/column-name.ts'
import { parseList } from '../../base/text/list-text.ts'
import { UsageError } from '../../config/option-parser.ts'
import { parseDigits } from '../../evaluation/model/values/whole-numbers.ts'
import { joinRows, readColumn } from './table-column.ts'
import { sourceName } from './text-file.ts'

const listMark = /^\s*[-*\u2022]\s+/

/** Users from a file, and the column of the table that contains them. */
export interface FoundUsers {
  readonly users: readonly string[]
  readonly column?: string
  readonly warnings?: readonly string[]
}

/** Reads a JSON list, lines, or a column of a table. Throws UsageError. */
export function parseUsers(text: string, file: string, column?: string): FoundUsers {
  // Some systems write ids in braces: {3f2504e0-4f89-11d3-9a0c-0305e82c3301}.
  if (/^\s*(?:[[{]|```)/.test(text) && !/^\s*\{[\w-]+\}/.test(text)) return { users: usersInJson(text, file) }
  const filled = text.split(/[\r\n]+/).filter((row) => row.trim() !== '')
  // The first line can name the separator for Excel.
  const typed = joinRows(/^sep=.$/i.test(filled[0] ?? '') ? filled.slice(1) : filled)
  // Lists in YAML, Markdown and mails mark each item.
  const isMarked = typed.every((row) => listMark.test(row))
  const rows = isMarked ? typed.map((row) => row.replace(listMark, '')) : typed
  const lines = rows.map(parseList)
  const isTable = lines.filter((line) => line.length > 0).length > 1 && lines.some((line) => line.length > 1)
  // An export without rows has only its header. Among other words, "user" can be a role.
  const isHeader = rows.length === 1 && lines.flat().some((cell) => columnNames.test(cell) && cell !== 'user')
  if (!isTable && !isHeader && column === undefined) return { users: [...new Set(lines.flat())] }
  const { name, values, warnings } = readColumn(rows, file, column)
  return { users: [...new Set(values)], column: name, warnings }
}

function usersInJson(text: string, file: string): readonly string[] {
  let users: unknown
  let reason = ''
  try {
    users = parseDigits(text)
  } catch {
    const cause = findLikelyJsonCause(text)
    if (cause !== undefined) reason = `: ${cause}`
  }
  const isUser = (user: unknown) => typeof user === 'string' || typeof user === 'number'
  if (Array.isArray(users) && users.every(isUser)) return [...new Set(users.map(String))]
  throw new UsageError(
    `${sourceName(file)} is not a JSON list of users${reason}. Save one user per line, or ["ann", "bob"].`,
  )
}
