import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'

/**
 * Returns the gzipped size of a file and its static imports, which a page loads before it can evaluate. Dynamic imports
 * do not count.
 */
export function bytesAtStart(folder: string, entry: string): number {
  const files = new Set([entry])
  let bytes = 0
  for (const file of files) {
    const text = readFileSync(join(folder, file), 'utf8')
    bytes += gzipSync(text).length
    for (const [, name = ''] of text.matchAll(/(?:from|import)\s*["']\.\/([^"']+)["']/g)) files.add(name)
  }
  return bytes
}
