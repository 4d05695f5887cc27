import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

const root = join(import.meta.dirname, '../..')
/** Not in node_modules, where Node.js refuses to run TypeScript. */
const cache = join(root, '.cache/revisions')

/**
 * Returns a folder with the sources of a git revision and with its packages. It shares the packages of this checkout if
 * it needs the same versions, and otherwise installs its own.
 */
export function checkOut(revision: string): string {
  const commit = resolveCommit(revision)
  const sharesPackages = hasSameDependencies(commit)
  const folder = join(cache, `${commit}-${sharesPackages ? 'linked' : 'installed'}`)
  if (existsSync(folder)) return folder

  mkdirSync(cache, { recursive: true })
  const draft = mkdtempSync(`${folder}-`)
  try {
    const archive = git('archive', commit, '--', '.', ':!test', ':!bench', ':!docs/images', ':!biome.json')
    execFileSync('tar', ['-x', '-C', draft], { input: archive })
    if (sharesPackages) symlinkSync('../../../node_modules', join(draft, 'node_modules'))
    else installPackages(draft)
    renameSync(draft, folder)
  } catch (error) {
    rmSync(draft, { recursive: true, force: true })
    // Another process can be faster.
    if (!existsSync(folder)) throw error
  }
  return folder
}

function installPackages(folder: string): void {
  // `npm ci` rejects the lock file of the first release, in which an override has a range.
  execFileSync('npm', ['install', '--omit=dev', '--omit=optional', '--ignore-scripts'], { cwd: folder })
  // Imports find our development packages further up, but the build scripts look for tools and licenses by path.
  for (const path of globSync(['node_modules/{*,@*/*}', 'node_modules/.bin/tsc'], { cwd: root }).sort()) {
    const link = join(folder, path)
    if (!existsSync(link)) symlinkSync(relative(dirname(link), join(root, path)), link)
  }
}

function resolveCommit(revision: string): string {
  const { status, stdout } = spawnSync('git', [
    '-C',
    root,
    'rev-parse',
    '--verify',
    '--short=12',
    `${revision}^{commit}`,
  ])
  if (status === 0) return String(stdout).trim()
  throw new Error(`The git history has no commit ${revision}. In a shallow clone, run "git fetch --unshallow".`)
}

function hasSameDependencies(commit: string): boolean {
  const own = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).dependencies
  const needed = JSON.parse(String(git('show', `${commit}:package.json`))).dependencies
  return Object.entries(needed).every(([name, version]) => own[name] === version)
}

function git(...args: readonly string[]): Buffer {
  return execFileSync('git', ['-C', root, ...args], { maxBuffer: 2 ** 30 })
}
