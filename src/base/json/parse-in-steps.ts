import type { Steps } from '../pauses/steps.ts'
import { endOfString, valueAfter } from './json-strings.ts'

/** Reaches the items of a document's lists, such as the flags of an import. Each level scans the text again. */
const levelsMax = 2

export interface PieceParser {
  /** Parses a piece, which `depth` arrays and objects enclose in the whole text. */
  parse(piece: string, depth: number): unknown
  /** The approximate length of a piece. */
  readonly characters: number
}

/**
 * Parses a large JSON text in pieces. Throws if it is invalid, or if two pieces of an object have the same name. The
 * error has no useful position, so parse the whole text to report it.
 */
export function* parseInSteps(text: string, parser: PieceParser, depth = 0): Steps<unknown> {
  const start = text.search(/[^ \t\r\n]/)
  const isArray = text[start] === '['
  const isSplit = (isArray || text[start] === '{') && text.length > parser.characters && depth < levelsMax
  if (!isSplit) return parser.parse(text, depth)

  const items: unknown[] = []
  const members = new Map<string, unknown>()
  for (const { piece, isSingle } of yield* splitMembers(text, start, parser.characters)) {
    yield
    if (piece.trim() === '') throw new SyntaxError('A member is missing.')
    if (isArray) {
      for (const item of parser.parse(`[${piece}]`, depth) as unknown[]) items.push(item)
      continue
    }
    // A long value is parsed separately, and 0 takes its place so that the parser still checks its name.
    const valueAt = isSingle ? valueAfter(piece, endOfString(piece, piece.indexOf('"'))) : undefined
    const object = parser.parse(valueAt ? `{${piece.slice(0, valueAt)}0}` : `{${piece}}`, depth) as object
    for (const [name, value] of Object.entries(object)) {
      if (members.has(name)) throw new SyntaxError('A name is repeated.')
      members.set(name, valueAt ? yield* parseInSteps(piece.slice(valueAt), parser, depth + 1) : value)
    }
  }
  return isArray ? items : Object.fromEntries(members)
}

/** One or more members of an array or object, with the commas between them. */
interface Members {
  readonly piece: string
  readonly isSingle: boolean
}

/** Splits the array or object that opens at `start`. A member that exceeds `characters` gets a piece of its own. */
function* splitMembers(text: string, start: number, characters: number): Steps<readonly Members[]> {
  const pieces: Members[] = []
  const cursor = { at: start, depth: 0 }
  let [pieceStart, pauseAt] = [start + 1, characters]
  do {
    const memberStart = ++cursor.at
    for (; !skipMember(text, cursor, pauseAt); pauseAt = cursor.at + characters) yield
    if (cursor.at - memberStart > characters && pieceStart < memberStart) {
      pieces.push({ piece: text.slice(pieceStart, memberStart - 1), isSingle: false })
      pieceStart = memberStart
    }
    if (cursor.at - pieceStart > characters || text[cursor.at] !== ',') {
      pieces.push({ piece: text.slice(pieceStart, cursor.at), isSingle: pieceStart === memberStart })
      pieceStart = cursor.at + 1
    }
  } while (text[cursor.at] === ',')
  // Checks that the brackets match, and that only white space follows.
  JSON.parse(text[start] + text.slice(cursor.at))
  return pieces
}

/** Moves the cursor to the comma or bracket after a member. Returns false if it reaches `limit` first. */
function skipMember(text: string, cursor: { at: number; depth: number }, limit: number): boolean {
  while (cursor.at < limit) {
    const character = text[cursor.at]
    const closes = character === ']' || character === '}'
    if (cursor.depth === 0 && (closes || character === ',')) return true
    if (closes) cursor.depth--
    else if (character === '[' || character === '{') cursor.depth++
    cursor.at = character === '"' ? endOfString(text, cursor.at) : cursor.at + 1
    // `endOfString` returns 0 without a closing quote.
    if (character === undefined || cursor.at === 0) throw new SyntaxError('The text ends early.')
  }
  return false
}
