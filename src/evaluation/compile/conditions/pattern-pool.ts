import { RE2JS } from 're2js'
import { patternsBytesMax } from '../../../base/limits.ts'

export interface Pattern {
  /** True if the text contains a match. */
  test(text: string): boolean
}

interface Program {
  readonly regex: RE2JS
  readonly codeBytes: number
  /** The size of its DFA after the last match. */
  stateBytes: number
}

/** Measured with re2js 2.10. */
const bytesPer = { program: 4_000, instruction: 160, onePassInstruction: 500, rune: 12 }

/**
 * Holds a thread's compiled regular expressions within one memory limit. A pattern's length says little about its cost:
 * `{1,64}` expands to over a hundred instructions, and matching grows a DFA of up to 8 MB. Flags therefore keep only the
 * source, and a pattern that was evicted is compiled again on its next use.
 */
export class PatternPool {
  bytesMax = patternsBytesMax
  readonly #programs = new Map<string, Program>()
  #bytes = 0

  /** Throws if the pattern is invalid. */
  compile(source: string, caseInsensitive: boolean): Pattern {
    const flags = caseInsensitive ? RE2JS.CASE_INSENSITIVE : 0
    const key = `${flags} ${source}`
    const load = () => this.#programs.get(key) ?? this.#add(key, RE2JS.compile(source, flags))
    load()
    return { test: (text) => this.#test(load(), text) }
  }

  #add(key: string, regex: RE2JS): Program {
    // One-pass tables speed up anchored patterns, but take five times the memory. The DFA gives the same answers.
    if (this.#bytes > this.bytesMax / 4) Object.assign(regex.re2(), { onepass: null })
    const program = { regex, codeBytes: estimateCodeBytes(regex), stateBytes: 0 }
    this.#grow(program.codeBytes)
    this.#programs.set(key, program)
    return program
  }

  #test(program: Program, text: string): boolean {
    const matches = program.regex.test(text)
    const dfa = program.regex.re2().lazyDFA
    const addedBytes = dfa ? dfa.stateBudget - dfa.memBudget - program.stateBytes : 0
    program.stateBytes += addedBytes
    this.#grow(addedBytes)
    return matches
  }

  /** Evicts the oldest programs if the pool is over its limit. */
  #grow(bytes: number): void {
    this.#bytes += bytes
    if (this.#bytes <= this.bytesMax) return
    for (const [key, { codeBytes, stateBytes }] of this.#programs) {
      this.#programs.delete(key)
      this.#bytes -= codeBytes + stateBytes
      if (this.#bytes <= this.bytesMax) return
    }
  }
}

function estimateCodeBytes(regex: RE2JS): number {
  const { prog, onepass } = regex.re2()
  const instructions: readonly { readonly runes?: readonly number[] }[] = [...prog.inst, ...(onepass?.inst ?? [])]
  // The instructions of a repeated character class share their ranges.
  const classes = [...new Set(instructions.map(({ runes }) => runes))]
  const runeCount = classes.reduce((sum, runes) => sum + (runes?.length ?? 0), 0)
  const instructionBytes = bytesPer.instruction + (onepass ? bytesPer.onePassInstruction : 0)
  return bytesPer.program + regex.programSize() * instructionBytes + runeCount * bytesPer.rune
}

export const patternPool = new PatternPool()
