import { mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { RulesetCache } from './options.ts'

export * from './index.ts'

/**
 * Saves the last ruleset and pending events to a file. The file is replaced atomically, so a crash leaves either the
 * old or the new version. Give each client its own file. If two share one, the client that overwrites the other's
 * events emits `error`.
 */
export function diskCache(path: string): RulesetCache {
  /** The state of the file after the last access of this client. */
  let known: string | undefined

  async function stateOfFile(): Promise<string | undefined> {
    const found = await stat(path).catch(() => undefined)
    return found && `${found.ino} ${found.mtimeMs}`
  }

  async function read(): Promise<string | undefined> {
    try {
      return await readFile(path, 'utf8')
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
      throw error
    }
  }

  /** Returns whether another client has saved events since the last access. */
  async function hasForeignEvents(): Promise<boolean> {
    if ((await stateOfFile()) === known) return false
    try {
      const { reports, unverified } = JSON.parse((await read()) ?? '{}')
      return (reports ?? unverified) !== undefined
    } catch {
      return false
    }
  }

  return {
    async load() {
      const text = await read()
      known = await stateOfFile()
      return text
    },
    async save(ruleset) {
      await mkdir(dirname(path), { recursive: true })
      const losesEvents = await hasForeignEvents()
      const fresh = `${path}.${process.pid}.new`
      try {
        await writeFile(fresh, ruleset, { mode: 0o600 })
        await rename(fresh, path)
      } finally {
        await rm(fresh, { force: true })
      }
      known = await stateOfFile()
      if (losesEvents)
        throw new Error(`${path} had events of another client, which are lost. Give each client a file of its own.`)
    },
  }
}
