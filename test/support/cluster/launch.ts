import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { nodeEnv, nodeOptions } from '../../../scripts/runtime.ts'

/** The root of this checkout. */
const ownRoot = join(import.meta.dirname, '../../..')
const startDeadlineMs = 100_000
const programs = new Map<string, string>()

export interface NodeProcess {
  readonly url: string
  readonly pid: number
  /** The log lines so far, and all of them after `end`. */
  readonly log: readonly Record<string, unknown>[]
  /** Sends the signal and waits for the process to exit. Resolves to its exit code, or null if the signal ended it. */
  end(signal: 'SIGTERM' | 'SIGINT' | 'SIGHUP' | 'SIGKILL'): Promise<number | null>
}

export interface LaunchOptions {
  readonly env?: NodeJS.ProcessEnv
  /** A command that runs its remaining arguments as a command, like `ip netns exec NAME`. */
  readonly within?: readonly string[]
  /** The command that starts Node.js. Default: the binary that runs this process. */
  readonly runtime?: readonly string[]
  /** The root of another checkout, whose node to start. */
  readonly root?: string
  /** The program to run. Default: the bundle of the checkout. */
  readonly program?: string
}

/** Starts a node, or the command line, with these arguments. The caller must end the process. */
export function spawnMain(
  args: readonly string[],
  {
    env = {},
    within = [],
    runtime = [process.execPath],
    root = ownRoot,
    program = programOf(root),
  }: LaunchOptions = {},
): ChildProcess {
  const [command = process.execPath, ...rest] = [...within, ...runtime, ...nodeOptions, program, ...args]
  return spawn(command, rest, {
    env: { ...nodeEnv(root), ...withoutSettings(process.env), ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
}

/** Bundles the server of a checkout, and returns its path. Throws if the build fails. */
export function programOf(root: string): string {
  return programs.getOrInsertComputed(root, () => {
    const build = join(root, 'scripts/build.mjs')
    // The first release has no bundle.
    if (!existsSync(build)) return join(root, 'src/main.ts')
    execFileSync(process.execPath, [build, 'server'])
    return join(root, 'dist/server/main.js')
  })
}

/** Removes the settings of the developer's shell from the environment. */
function withoutSettings(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('FLAGS_')))
}

/**
 * Resolves when the node logs that it is ready, or another message. Rejects with the reason if it exits first or
 * exceeds the deadline.
 */
export async function whenReady(
  child: ChildProcess,
  deadlineMs = startDeadlineMs,
  message: 'ready' | 'listening' = 'ready',
): Promise<NodeProcess> {
  // Unlike "exit", "close" comes after the last output.
  const exited = once(child, 'close') as Promise<[number | null, NodeJS.Signals | null]>
  const log: Record<string, unknown>[] = []
  const errors: string[] = []
  child.stderr?.setEncoding('utf8').on('data', (text: string) => errors.push(text))
  const ready = new Promise<string>((resolve) => {
    createInterface({ input: child.stdout as NonNullable<typeof child.stdout> }).on('line', (line) => {
      const entry = JSON.parse(line) as Record<string, unknown>
      log.push(entry)
      if (entry.msg === message) resolve(String(entry.url))
    })
  })
  const url = await Promise.race([ready, failing(exited, errors), expiring(child, deadlineMs)])
  return {
    url,
    pid: child.pid as number,
    log,
    async end(signal) {
      child.kill(signal)
      return (await exited)[0]
    },
  }
}

async function failing(
  exited: Promise<[number | null, NodeJS.Signals | null]>,
  errors: readonly string[],
): Promise<never> {
  const [code, signal] = await exited
  throw new Error(`the node ended (${signal ?? `exit code ${code}`}) before it was ready: ${errors.join('')}`)
}

function expiring(child: ChildProcess, deadlineMs: number): Promise<never> {
  return new Promise((_resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`the node was not ready in ${deadlineMs} ms`)), deadlineMs)
    timer.unref()
    child.once('exit', () => clearTimeout(timer))
  })
}
