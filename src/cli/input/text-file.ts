import { readFileSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { decodeText } from '../../base/text/decode-text.ts'
import { CommandError } from '../command-error.ts'

/** Reads a text file, or standard input for `-`. Throws CommandError if it is unreadable, empty or not text. */
export async function readText(
  file: string,
  { mayBeEmpty = false, workbookAdvice = 'save it as UTF-8' } = {},
): Promise<string> {
  const name = sourceName(file)
  const bytes = file === '-' ? await buffer(process.stdin) : read(file)
  if (Buffer.from(bytes.subarray(0, 16)).toString() === 'SQLite format 3\0')
    throw new CommandError(`${name} is a database, not text. To restore a backup, use flags-mesh restore-backup.`)
  const decoded = decodeText(bytes)
  if ('fault' in decoded) {
    const advice = decoded.fault.includes('workbook') ? workbookAdvice : 'save it as UTF-8'
    throw new CommandError(`${name} ${decoded.fault}: ${advice}, and try again.`)
  }
  if (!mayBeEmpty && decoded.text.trim() === '') throw new CommandError(`${name} is empty. Nothing was changed.`)
  return decoded.text
}

/** Returns the name of a file for error messages. */
export function sourceName(file: string): string {
  if (file === '-') return 'Standard input'
  return file === '' ? 'The file ""' : file
}

function read(file: string): Buffer {
  try {
    return readFileSync(file)
  } catch (error) {
    throw new CommandError(`${sourceName(file)} cannot be read (${error instanceof Error ? error.message : error}).`)
  }
}
