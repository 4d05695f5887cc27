import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')

/**
 * Checks out a git revision into a temporary folder with the packages of this checkout. The folder is deleted when the
 * process exits.
 */
export function checkOut(revision: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'flags-revision-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  // Unlike a worktree, an archive leaves nothing in the repository if the process is killed.
  const archive = execFileSync('git', ['-C', root, 'archive', revision], { maxBuffer: 2 ** 30 })
  execFileSync('tar', ['-x', '-C', folder], { input: archive })
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  return folder
}
