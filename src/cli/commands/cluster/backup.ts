import type { Command } from 'commander'
import { yieldEvery } from '../../../base/pauses/yield-every.ts'
import { UsageError } from '../../../config/option-parser.ts'
import { verifyBackup } from '../../../storage/backup.ts'
import { CommandError } from '../../command-error.ts'
import { type Start, talking } from '../../connection/session.ts'
import { replaceFile } from '../../output/replace-file.ts'

/** `backup FILE`. */
export function addBackupCommand(program: Command, start: Start): void {
  const command = program
    .command('backup')
    .argument('<file>', 'output file, which only its owner can read')
    .description('save all flags, keys, people, settings and history, for restore-backup or serve --restore')
  talking(command).action(
    start(async ({ api, print, terminal }, file: string) => {
      if (file === '-') throw new UsageError('A backup is binary. Name a file, or /dev/stdout for a pipe.')
      const { body, headers } = await api.open({ method: 'GET', path: '/backup' })
      // A proxy can return its page for signing in.
      if (!body || headers.get('content-type') !== 'application/vnd.sqlite3')
        throw new CommandError(`${api.url} did not return a backup. Nothing was saved. Check the URL.`)
      await replaceFile(file, body, { mode: 0o600, verify: (newPath) => checkReplacement(file, newPath) })
      terminal.err(
        `Saved a backup to ${file}. To restore it into an empty cluster: flags-mesh restore-backup ${file}\n`,
      )
      // JSON or YAML after the database would damage it.
      if (file !== '/dev/stdout') await print({ file }, () => '')
    }),
  )
}

/** A cluster that has lost its disks stops being empty as soon as a script runs `init` or creates a key. */
async function checkReplacement(file: string, newPath: string): Promise<void> {
  if ((await yieldEvery(verifyBackup(newPath, 'The download'))).rulesetBytes > 0) return
  const earlier = await yieldEvery(verifyBackup(file)).catch(() => undefined)
  if (earlier?.rulesetBytes)
    throw new Error('it has flags, and this cluster has none: restore it, or choose another file name')
}
