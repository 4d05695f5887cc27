/** The fields of an event: `event`, `data`, `id` and `retry`. */
export type EventFields = Readonly<Partial<Record<string, string>>>

/** A carriage return at the end of a chunk may be the first half of a line break. */
const blankLine = /(?:\r\n|\n|\r(?!\n|$)){2}/
const lineBreak = /\r\n|\n|\r/

/** Splits a `text/event-stream` into events (WHATWG HTML, section 9.2.6). Also returns events without data. */
export class EventParser {
  /** The text of the event that has not ended yet. */
  pending = ''
  #lastCharacter = ''

  feed(text: string): EventFields[] {
    // A large event arrives in hundreds of chunks, and a search through all of them would take quadratic time.
    const canEnd = lineBreak.test(this.#lastCharacter + text)
    this.#lastCharacter = text.at(-1) ?? this.#lastCharacter
    this.pending += text
    if (!canEnd) return []
    const events = this.pending.split(blankLine)
    this.pending = events.pop() ?? ''
    return events.map(parseFields)
  }
}

function parseFields(event: string): EventFields {
  const fields: Partial<Record<string, string>> = {}
  for (const line of event.split(lineBreak)) {
    const [, name, value = ''] = /^([^:]+):? ?(.*)/s.exec(line) ?? []
    if (name === undefined) continue
    const before = name === 'data' ? fields.data : undefined
    fields[name] = before === undefined ? value : `${before}\n${value}`
  }
  return fields
}
