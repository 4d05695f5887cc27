/** An item of a list. Programs that need the type of a value treat quoted items as text. */
export interface ListItem {
  readonly text: string
  readonly isQuoted: boolean
  /** The character after the item, empty at the end of the text. */
  readonly separator: string
}

/**
 * Parses a list that a user typed or pasted: commas, semicolons, tabs and line breaks separate items, so the cells of a
 * spreadsheet are items. Quotes protect separators and spaces. Empty items count only in quotes.
 */
export function parseItems(text: string): readonly ListItem[] {
  const items: ListItem[] = []
  let start = 0
  while (start < text.length) {
    const quoted = readQuoted(text, start)
    const end = quoted?.end ?? skip(plainText, text, start)
    const item = quoted?.text ?? trimText(text.slice(start, end))
    if (item !== '' || quoted) items.push({ text: item, isQuoted: quoted !== undefined, separator: text.charAt(end) })
    start = end + 1
  }
  return items
}

const plainText = /[^,;\t\r\n]*/y
const blanks = /[^\S\t\r\n]*/y

/** The closing quote of each opening one. Word processors replace straight quotes with curly ones. */
const closing: Readonly<Record<string, string>> = { '"': '"', "'": "'", '\u201c': '\u201d', '\u201e': '\u201c' }

/** Reads an item in quotes, in which a closing quote is doubled. Returns undefined if it is another item. */
function readQuoted(text: string, start: number): { text: string; end: number } | undefined {
  const open = skip(blanks, text, start)
  const quote = closing[text.charAt(open)]
  if (quote === undefined) return undefined
  let close = text.indexOf(quote, open + 1)
  while (close !== -1 && text[close + 1] === quote) close = text.indexOf(quote, close + 2)
  if (close === -1) return undefined
  const end = skip(blanks, text, close + 1)
  if (skip(plainText, text, end) > end) return undefined
  return { text: text.slice(open + 1, close).replaceAll(quote + quote, quote), end }
}

/** Returns the position after the characters that a sticky pattern matches. */
function skip(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start
  pattern.test(text)
  return pattern.lastIndex
}

/** Zero-width spaces and marks for the text direction, which copied text can begin or end with. */
const invisible = /^[\u061c\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]$/

/** Removes spaces and invisible characters at both ends. */
export function trimText(text: string): string {
  let trimmed = text.trim()
  while (invisible.test(trimmed.charAt(0))) trimmed = trimmed.slice(1).trimStart()
  while (invisible.test(trimmed.charAt(trimmed.length - 1))) trimmed = trimmed.slice(0, -1).trimEnd()
  return trimmed
}

export function parseList(text: string): string[] {
  return parseItems(text).map((item) => item.text)
}

/** Joins texts so that parseList returns them, with quotes where necessary. */
export function formatList(texts: readonly string[], separator = ', '): string {
  return texts.map((text) => (needsQuotes(text) ? quote(text) : text)).join(separator)
}

/** Quotes a string so that it parses as a single, unchanged item. */
export function quote(text: string): string {
  return `"${text.replaceAll('"', '""')}"`
}

function needsQuotes(text: string): boolean {
  return text === '' || /^["'\u201c\u201e]|[,;\t\r\n]/.test(text) || trimText(text) !== text
}

/** Returns the first names of a list, with the number of the others: `a, b and 3 more`. */
export function abbreviateList(names: readonly string[], max: number): string {
  const more = names.length - max
  return `${names.slice(0, max).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}
