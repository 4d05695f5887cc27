import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'

/** Milliseconds after which a script counts as waiting for an answer. A command takes less than a second alone. */
const waitingMs = 15_000

interface ScriptOptions {
  /** The file that `flags-mesh` runs. */
  readonly program: string
  readonly env: NodeJS.ProcessEnv
  readonly cwd: string
  /** Gives the script a terminal without input. Needs `script` of util-linux. */
  readonly hasTerminal?: boolean
}

/** The end of a script. In a terminal, `out` contains both outputs. */
export interface ScriptOutcome {
  readonly code: number | 'waits'
  readonly out: string
  readonly err: string
}

/** Runs lines of bash in which `flags-mesh` is the given program. */
export async function runScript(
  lines: string,
  { program, env, cwd, hasTerminal }: ScriptOptions,
): Promise<ScriptOutcome> {
  const command = `#!/bin/sh\nexec ${JSON.stringify(process.execPath)} ${JSON.stringify(program)} "$@"\n`
  const bin = join(cwd, 'bin')
  mkdirSync(bin, { recursive: true })
  writeFileSync(join(bin, 'flags-mesh'), command, { mode: 0o755 })
  const variables = { ...process.env, ...env, SHELL: '/bin/bash', PATH: `${bin}:${process.env.PATH}` }
  const [file, ...words] = hasTerminal ? ['script', '-qec', lines, '/dev/null'] : ['bash', '-c', lines]
  // `script` passes the end of its input to the terminal, so its input stays open.
  const child = spawn(file as string, words, {
    cwd,
    env: variables,
    detached: true,
    stdio: [hasTerminal ? 'pipe' : 'ignore', 'pipe', 'pipe'],
  })
  const end = () => process.kill(-(child.pid as number), 'SIGKILL')
  const timer = setTimeout(end, waitingMs * Math.max(1, lines.split('flags-mesh ').length - 1))
  const outputs = [child.stdout, child.stderr].map((stream) => text(stream as NodeJS.ReadableStream))
  const [[code], out = '', err = ''] = await Promise.all([once(child, 'exit'), ...outputs])
  clearTimeout(timer)
  child.stdin?.destroy()
  return { code: code ?? 'waits', out, err }
}
