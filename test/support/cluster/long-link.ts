import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from './until.ts'

/** Returns true if the programs of the Debian packages vde-switch and vde-wirefilter are installed. */
export function canDelay(): boolean {
  const folders = (process.env.PATH ?? '').split(':')
  return ['vde_switch', 'wirefilter'].every((name) => folders.some((folder) => existsSync(join(folder, name))))
}

/**
 * Connects two tap devices with a delay in both directions, which varies by 5 %. Not every kernel has netem, so
 * programs of VDE carry the packets. Returns a function that ends them.
 */
export async function connectWithDelay(one: string, other: string, delayMs: number): Promise<() => void> {
  const folder = mkdtempSync(join(tmpdir(), 'flags-link-'))
  const socket = join(folder, 'hub')
  // Both end when their input closes, so they cannot outlive this process.
  const start = (program: string, ...args: string[]) => spawn(program, args, { stdio: ['pipe', 'ignore', 'ignore'] })
  const children: ChildProcess[] = [start('vde_switch', '--hub', '--tap', one, '--sock', socket)]
  await until('the hub listens', async () => existsSync(join(socket, 'ctl')) || null)
  children.push(start('wirefilter', '-v', `${socket}:tap://${other}`, '-d', `${delayMs}+${delayMs / 20}`))
  return () => {
    for (const child of children) child.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
}
