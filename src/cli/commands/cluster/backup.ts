import { copyFile, stat } from 'node:fs/promises'
import type { Command } from 'commander'
import { yieldEvery } from '../../../base/pauses/yield-every.ts'
import { UsageError } from '../../../config/option-parser.ts'
import { supersedes, verifyBackup } from '../../../storage/backup.ts'
import { CommandError } from '../../command-error.ts'
import { addConnectionOptions, type Start } from '../../connection/session.ts'
import { replaceFile } from '../../output/replace-file.ts'

/** `backup FILE`. */
export function addBackupCommand(program: Command, start: Start): void {
  const command = program
    .command('backup')
    .argument('<file>', 'output file, which only its owner can read')
    .description('back up all flags, keys, people, policies and history, for restore-backup or serve --restore')
  addConnectionOptions(command).action(
    start(async ({ api, print, terminal, warn }, file: string) => {
      if (file === '-') throw new UsageError('A backup is binary. Name a file, or /dev/stdout for a pipe.')
      const { body, headers } = await api.open({ method: 'GET', path: '/backup' })
      // A proxy can return its page for signing in.
      if (!body || headers.get('content-type') !== 'application/vnd.sqlite3')
        throw new CommandError(`${api.url} did not return a backup. Nothing was saved. Check the URL.`)
      await replaceFile(file, body, { mode: 0o600, verify: (newPath) => protectEarlier(file, newPath, warn) })
      terminal.err(
        `Saved a backup to ${file}. To restore it into an empty cluster: flags-mesh restore-backup ${file}\n`,
      )
      // JSON or YAML after the database would damage it.
      if (file !== '/dev/stdout') await print({ file }, () => '')
    }),
  )
}

/** A cluster that has lost its disks stops being empty as soon as a script runs `init` or creates a key. */
async function protectEarlier(file: string, newPath: string, warn: (message: string) => void): Promise<void> {
  const later = await yieldEvery(verifyBackup(newPath, 'The download'))
  // Reading a pipe would block.
  if (!(await stat(file).catch(() => undefined))?.isFile()) return
  const earlier = await yieldEvery(verifyBackup(file)).catch(() => undefined)
  if (!earlier || supersedes(later, earlier)) return
  if (later.rulesetBytes === 0 && earlier.rulesetBytes > 0)
    throw new Error('it has flags, and this cluster has none: restore it, or choose another file name')
  const copy = `${file}.${earlier.id}`
  await copyFile(file, copy)
  warn(`the earlier backup has data that this cluster has never seen, so it was kept as ${copy}`)
}
