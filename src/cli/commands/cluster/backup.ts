import type { Command } from 'commander'
import { UsageError } from '../../../config/option-parser.ts'
import { CommandError } from '../../command-error.ts'
import { type Start, talking } from '../../connection/session.ts'
import { replaceFile } from '../../output/replace-file.ts'

/** `backup FILE`. */
export function addBackupCommand(program: Command, start: Start): void {
  const command = program
    .command('backup')
    .argument('<file>', 'output file, which only its owner can read')
    .description('save all flags, keys, people, settings and history, for serve --restore')
  talking(command).action(
    start(async ({ api, print, terminal }, file: string) => {
      if (file === '-') throw new UsageError('A backup is binary. Name a file, or /dev/stdout for a pipe.')
      const { body, headers } = await api.open({ method: 'GET', path: '/backup' })
      // A proxy can return its page for signing in.
      if (!body || headers.get('content-type') !== 'application/vnd.sqlite3')
        throw new CommandError(`${api.url} did not return a backup. Nothing was saved. Check the URL.`)
      await replaceFile(file, body, 0o600)
      terminal.err(`Saved a backup to ${file}. To start a new mesh from it: flags-mesh serve --restore ${file}\n`)
      // JSON or YAML after the database would damage it.
      if (file !== '/dev/stdout') await print({ file }, () => '')
    }),
  )
}
