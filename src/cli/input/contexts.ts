import { isObject } from '../../base/is-object.ts'
import { findLikelyJsonCause } from '../../base/json/find-likely-cause.ts'
import { parseDigits } from '../../evaluation/model/values/whole-numbers.ts'
import { CommandError } from '../command-error.ts'
import { readText, sourceName } from './text-file.ts'

/** Reads contexts from a file with a JSON list, a single JSON object, or one per line. Throws CommandError. */
export async function readContexts(file: string): Promise<readonly object[]> {
  const content = await readText(file)
  try {
    const contexts = parseJsonValues(content).flat()
    if (!contexts.every(isObject)) throw new Error('a context is an object like {"targetingKey": "ann"}')
    return contexts
  } catch (error) {
    const cause = (error instanceof SyntaxError && findLikelyJsonCause(content)) || (error as Error).message
    throw new CommandError(
      `${sourceName(file)} contains no contexts (${cause}). Contexts are JSON, like [{"targetingKey": "ann"}].`,
    )
  }
}

function parseJsonValues(content: string): unknown[] {
  const lines = content.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  // Only a file with one object per line has a complete object in its first line.
  const first = lines[0]?.trim() ?? ''
  const isByLine = lines.length > 1 && first.startsWith('{') && first.endsWith('}')
  return (isByLine ? lines : [content]).map(parseDigits)
}
