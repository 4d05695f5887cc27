/** Maximum bytes of the items that are joined without a pause. */
const joinedBytesMax = 256 * 1024
/** All lists of a thread are joined in this buffer. */
const joined = Buffer.allocUnsafeSlow(joinedBytesMax)

const unwritten = -1

/** The text of an item. `text` is undefined for an omitted item. */
interface Item {
  readonly text: string | undefined
  /** False if the text is valid only for the current request. */
  readonly isReusable: boolean
}

/**
 * The texts of numbered items in UTF-8, each after a comma, in the order of their first use. Most users receive the same
 * result for most flags. So a response consists of a few long runs of these bytes, which are faster to copy than
 * hundreds of strings.
 */
export class ItemTexts {
  #bytes = Buffer.alloc(0)
  #length = 0
  /** Per number: the start and the end of its text. */
  #spans = new Int32Array()

  /**
   * Returns the texts of these numbers with commas between them, or undefined if they are too long. Calls `itemAt` for
   * the index of a new number, and always for that of a negative one.
   */
  join(numbers: Int32Array, itemAt: (index: number) => Item): string | undefined {
    /** The bytes in `joined`, and the run that follows them. */
    let [length, runStart, runEnd] = [0, 0, 0]
    for (let i = 0; i < numbers.length; i++) {
      const number = numbers[i] as number
      const single = this.#has(number) ? undefined : this.#add(number, itemAt(i))
      const start = single === undefined ? (this.#spans[2 * number] as number) : unwritten
      if (start !== runEnd) {
        length += this.#bytes.copy(joined, length, runStart, runEnd)
        if (single !== undefined) length += joined.write(single, length)
        runStart = Math.max(start, 0)
      }
      runEnd = single === undefined ? (this.#spans[2 * number + 1] as number) : runStart
      // A full buffer has cut a text, possibly before a character of four bytes.
      if (length + runEnd - runStart > joinedBytesMax - 4) return undefined
    }
    length += this.#bytes.copy(joined, length, runStart, runEnd)
    return joined.toString('utf8', 1, length)
  }

  #has(number: number): boolean {
    return number >= 0 && 2 * number < this.#spans.length && this.#spans[2 * number] !== unwritten
  }

  /** Stores the text of a number. Returns the text instead if it cannot be stored. */
  #add(number: number, item: Item): string | undefined {
    const text = item.text === undefined ? '' : `,${item.text}`
    if (number < 0 || !item.isReusable) return text
    const end = this.#length + Buffer.byteLength(text)
    if (end > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], Math.ceil(1.5 * end))
    if (2 * number >= this.#spans.length) {
      const earlier = this.#spans
      this.#spans = new Int32Array(4 * (number + 1)).fill(unwritten)
      this.#spans.set(earlier)
    }
    this.#bytes.write(text, this.#length)
    this.#spans.set([this.#length, end], 2 * number)
    this.#length = end
    return undefined
  }
}
