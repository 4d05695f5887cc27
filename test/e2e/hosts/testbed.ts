import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, onTestFailed, onTestFinished } from 'vitest'
import { runMain } from '../../support/cluster/node-process.ts'
import { adminKey, call, startService } from '../one-server/testbed.ts'

/** The recipes of the manual. */
export const recipes = join(import.meta.dirname, '../../../docs/examples/hosts')

/** Starts a node with the flag `pay`, which is on for all users, and records them for an experiment. */
export async function startFlags() {
  const { mesh, balancer } = await startService({ count: 1, isBalanced: false })
  const node = mesh.node(0)
  const env = { FLAGS_URL: balancer.url, FLAGS_API_KEY: adminKey }
  const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
  await call(node, 'PUT', '/flags/pay', { rolloutPercentage: 100, experiment })
  return {
    node,
    balancer,
    env,
    evaluations: async (): Promise<number> => (await call(node, 'GET', '/flags/pay/usage')).body.evaluations,
    turnOff: async () =>
      expect(await runMain(['off', 'pay', '--wait', '--timeout', '60s'], env)).toMatchObject({ code: 0 }),
  }
}

/** Starts a program with workers. All of them end with the test. */
export function startHost([program = '', ...args]: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
  const child = spawn(program, args, { cwd, env: { PATH: process.env.PATH, HOME: cwd, ...env }, detached: true })
  const host = { output: '', stop: () => child.kill() && once(child, 'exit') }
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (host.output += text))
  onTestFailed(() => console.log(host.output.slice(-3_000)))
  onTestFinished(() => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-(child.pid as number), 'SIGKILL')
  })
  return host
}
