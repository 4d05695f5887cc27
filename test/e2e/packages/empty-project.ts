import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'

const dist = join(import.meta.dirname, '../../../dist')

export interface Ended {
  readonly code: number | null
  readonly out: string
  readonly err: string
}

/** Creates an empty project outside the checkout. It is deleted after the test. */
export function emptyProject(): string {
  const folder = mkdtempSync(join(tmpdir(), 'flags-package-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'somebody', private: true, type: 'module' }))
  return folder
}

/** Returns the path of the package's tarball from `npm run pack`. */
export function tarballOf(name: 'flags-mesh' | 'flags-mesh-client'): string {
  const file = readdirSync(dist).find((file) => file.startsWith(`${name}-`) && /-\d+\.\d+\.\d+\S*\.tgz$/.test(file))
  if (file === undefined) throw new Error(`dist/ has no tarball of ${name}: run npm run pack first`)
  return join(dist, file)
}

export async function install(folder: string, ...specifiers: readonly string[]): Promise<void> {
  await npm(folder, 'install', ...specifiers)
}

/** Downloads the newest Node.js of a major version and unpacks only its binary. Returns the path. */
export async function fetchNode(folder: string, major: string): Promise<string> {
  const tarball = await npm(folder, 'pack', `node-${process.platform}-${process.arch}@${major}`)
  const place = join(folder, `node-${major}`)
  mkdirSync(place)
  const unpacked = await run(folder, 'tar', '-xzf', tarball.trim(), '-C', place, 'package/bin/node')
  if (unpacked.code !== 0) throw new Error(unpacked.err)
  return join(place, 'package/bin/node')
}

/** The versions of npm that the documentation names. The newest one rejects packages from URLs and from git. */
export const npmVersions = ['10.9.11', '11.21.3', '12.2.3'] as const

/** Installs a version of npm. Returns the beginning of a command that has it, and this Node.js, on its PATH. */
export async function withNpm(version: string): Promise<readonly [string, ...string[]]> {
  const folder = emptyProject()
  await install(folder, `npm@${version}`)
  return ['env', `PATH=${join(folder, 'node_modules/.bin')}:${dirname(process.execPath)}:${process.env.PATH}`]
}

async function npm(folder: string, ...args: readonly string[]): Promise<string> {
  const quiet = ['--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error']
  return runOrThrow(folder, 'npm', ...args, ...quiet)
}

/** Runs a command and returns its output. Throws if it fails. */
export async function runOrThrow(folder: string, ...command: readonly string[]): Promise<string> {
  const [program = '', ...args] = command
  const { code, out, err } = await run(folder, program, ...args)
  if (code !== 0) throw new Error(`${command.join(' ')} failed: ${err}`)
  return out
}

/** Runs a command until it exits. */
export async function run(folder: string, command: string, ...args: readonly string[]): Promise<Ended> {
  const child = launch(folder, command, ...args)
  let [out, err] = ['', '']
  child.stdout?.setEncoding('utf8').on('data', (text: string) => (out += text))
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (err += text))
  const [code] = (await once(child, 'close')) as [number | null]
  return { code, out, err }
}

/** Starts a command without the settings of the developer's shell and of vitest. It ends with the test. */
export function launch(folder: string, command: string, ...args: readonly string[]): ChildProcess {
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(FLAGS_|NODE_(ENV|OPTIONS|COMPILE_CACHE)$)/.test(name)),
  )
  const child = spawn(command, args, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  return child
}
