import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { Config } from '../config/config.ts'

/**
 * The default data directory depends on the port, so changing the port can look like data loss. Returns a hint if there
 * is an unused data directory nearby. Those in use belong to other nodes.
 */
export function formerDirectory({ dataDir, port }: Pick<Config, 'dataDir' | 'port'>): string | undefined {
  const parent = dirname(dataDir)
  if (basename(dataDir) !== String(port) || !existsSync(parent)) return undefined
  const unused = readdirSync(parent)
    .filter((name) => /^\d+$/.test(name) && name !== basename(dataDir))
    .map((name) => join(parent, name))
    .filter((path) => existsSync(join(path, 'flags.db')) && !isUsed(path))
  if (unused.length === 0) return undefined
  return `The port selects the data directory ${dataDir}, which has no flags. To use those of an earlier start, set --data-dir to ${unused.join(' or ')}.`
}

function isUsed(path: string): boolean {
  try {
    return process.kill(Number(readFileSync(join(path, 'flags.pid'), 'utf8')), 0)
  } catch (error) {
    // EPERM: the process of another user has this id.
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
