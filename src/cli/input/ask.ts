import { createInterface } from 'node:readline/promises'
import { Writable } from 'node:stream'
import { CommandError } from '../command-error.ts'

/** Milliseconds to wait for an answer. A person can read a long plan in this time, and a script in a terminal ends. */
const answerMs = 5 * 60_000

interface AskOptions {
  /** A sentence on how a script avoids the question. */
  readonly advice: string
  /** Hides the answer. */
  readonly isSecret?: boolean
  readonly timeoutMs?: number
  readonly input?: NodeJS.ReadableStream
  readonly output?: NodeJS.WritableStream
}

/** Asks a question on the terminal. Throws CommandError if no answer arrives in time. */
export async function ask(question: string, options: AskOptions): Promise<string> {
  const { advice, isSecret, timeoutMs = answerMs, input = process.stdin, output = process.stderr } = options
  const signal = AbortSignal.timeout(timeoutMs)
  const hidden = new Writable({ write: (_chunk, _encoding, done) => done() })
  const lines = createInterface(isSecret ? { input, output: hidden, terminal: true } : { input, output })
  try {
    if (isSecret) output.write(question)
    return (await lines.question(question, { signal })).trim()
  } catch (error) {
    if (!signal.aborted) throw error
    throw new CommandError(`No answer after ${timeoutMs / 1_000} seconds. Nothing was changed. ${advice}`)
  } finally {
    lines.close()
    if (isSecret) output.write('\n')
  }
}
