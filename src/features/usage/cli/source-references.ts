import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { CommandError } from '../../../cli/command-error.ts'

/** A line of source code that contains the key of a flag. */
export interface SourceReference {
  readonly file: string
  readonly line: number
}

/** Folders with the code of others and with generated files. */
const skipped = new Set(['node_modules', 'vendor', 'target', 'dist', 'build', '__pycache__'])
/** Larger files are data or generated. */
const fileBytesMax = 2_000_000
/** The beginning of a possible key, or a whole one without separators. */
const word = /[\w-]+/g

/**
 * Finds the lines under a folder that contain each key as a whole word. Skips hidden folders, third-party packages and
 * binary files. Throws CommandError if the folder cannot be read.
 */
export function findInSource(folder: string, keys: readonly string[]): ReadonlyMap<string, readonly SourceReference[]> {
  const found = new Map<string, SourceReference[]>(keys.map((key) => [key, []]))
  const byWord = Map.groupBy(found.keys(), (key) => key.match(word)?.[0] ?? key)
  for (const file of walkFiles(folder)) {
    const text = readFileSync(file, 'utf8')
    if (text.includes('\0')) continue
    for (const [index, line] of text.split('\n').entries())
      for (const key of findKeys(line, byWord)) found.get(key)?.push({ file, line: index + 1 })
  }
  return found
}

/** Returns the keys in a line. `byWord` groups all keys by their first word. */
function findKeys(line: string, byWord: ReadonlyMap<string, readonly string[]>): ReadonlySet<string> {
  const found = new Set<string>()
  for (const { 0: first, index } of line.matchAll(word)) {
    for (const key of byWord.get(first) ?? []) {
      const start = index - key.indexOf(first)
      const isWhole = line.startsWith(key, start) && !/^[\w-]/.test(line.slice(start + key.length))
      if (isWhole) found.add(key)
    }
  }
  return found
}

function* walkFiles(folder: string): Generator<string> {
  for (const entry of readFolder(folder)) {
    const path = join(folder, entry.name)
    if (entry.isDirectory() && !entry.name.startsWith('.') && !skipped.has(entry.name)) yield* walkFiles(path)
    else if (entry.isFile() && statSync(path).size <= fileBytesMax) yield path
  }
}

function readFolder(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))
  } catch (error) {
    throw new CommandError(`${folder} cannot be read (${error instanceof Error ? error.message : error}).`)
  }
}
