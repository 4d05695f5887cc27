/** The names and list positions from the top of a document to a value. */
export type JsonPath = readonly (string | number)[]

export interface ScanLimits {
  /** Deeper values are skipped. */
  readonly depthMax: number
  /** Longer texts are cut. */
  readonly charactersMax: number
}

/** Longer names are cut, because each value below a name reports it again. */
const nameCharactersMax = 200
/** A character with a meaning, or a number, `true`, `false` or `null`. */
const token = /[{}[\],:"]|[^\s{}[\],:"]+/g
const endOfPlainText = /["\\]/g

/**
 * A streaming JSON scanner that reports each string, number and boolean as a string, along with its path. It uses
 * constant memory. It does not validate, so for invalid JSON it reports whatever looks like a value.
 */
export class JsonScanner {
  readonly #limits: ScanLimits
  readonly #onValue: (path: JsonPath, value: string) => void
  readonly #path: (string | number)[] = []
  /** Open objects and lists below `depthMax`. */
  #skipped = 0
  #expectsName = false
  /** The text so far, with its escapes. undefined outside of quotes. */
  #text: string | undefined
  #isEscaped = false
  /** The number or word so far, which the next part can continue. */
  #literal = ''

  /** `onValue` must not keep the path, which changes. */
  constructor(limits: ScanLimits, onValue: (path: JsonPath, value: string) => void) {
    this.#limits = limits
    this.#onValue = onValue
  }

  feed(part: string): void {
    let at = 0
    while (at < part.length) at = this.#text === undefined ? this.#readToken(part, at) : this.#readText(part, at)
  }

  /** Returns the position after the token. */
  #readToken(part: string, from: number): number {
    token.lastIndex = from
    const [found] = token.exec(part) ?? []
    if (found === undefined) return part.length
    const end = token.lastIndex
    if (found === '"') this.#text = ''
    else if (found === '{' || found === '[') this.#open(found === '{')
    else if (found === ',' || found === '}' || found === ']') this.#next(found !== ',')
    else if (found !== ':') this.#literal = this.#cut(this.#literal + found)
    return end
  }

  #open(isObject: boolean): void {
    if (this.#path.length === this.#limits.depthMax) this.#skipped++
    else this.#path.push(isObject ? '' : 0)
    this.#expectsName = isObject
  }

  #next(isLast: boolean): void {
    if (this.#literal !== '' && this.#literal !== 'null' && this.#skipped === 0)
      this.#onValue(this.#path, this.#literal)
    this.#literal = ''
    if (this.#skipped > 0) {
      if (isLast) this.#skipped--
      return
    }
    const place = this.#path.pop()
    this.#expectsName = !isLast && typeof place === 'string'
    if (!isLast && place !== undefined) this.#path.push(typeof place === 'number' ? place + 1 : '')
  }

  /** Returns the position after the next escape or quote. */
  #readText(part: string, from: number): number {
    endOfPlainText.lastIndex = this.#isEscaped ? from + 1 : from
    const found = endOfPlainText.exec(part)
    this.#isEscaped = found?.[0] === '\\'
    const end = found ? found.index + 1 : part.length
    const isOver = found?.[0] === '"'
    const earlier = this.#text ?? ''
    const isFull = earlier.length >= this.#limits.charactersMax
    const text = isFull ? earlier : earlier + part.slice(from, isOver ? end - 1 : end)
    this.#text = isOver ? undefined : text
    if (!isOver || this.#skipped > 0) return end
    const value = unescaped(this.#cut(text))
    if (this.#expectsName) this.#path[this.#path.length - 1] = value.slice(0, nameCharactersMax)
    else this.#onValue(this.#path, value)
    this.#expectsName = false
    return end
  }

  #cut(text: string): string {
    return text.slice(0, this.#limits.charactersMax)
  }
}

/** Returns the text as it is if an escape is invalid or was cut. */
function unescaped(text: string): string {
  if (!text.includes('\\')) return text
  try {
    return JSON.parse(`"${text}"`)
  } catch {
    return text
  }
}
