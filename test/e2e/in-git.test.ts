import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { ask } from '../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

const root = join(import.meta.dirname, '../..')
const read = (path: string) => parse(readFileSync(join(root, path), 'utf8'))

interface Step {
  readonly run: string
  readonly env: Readonly<Record<string, string>>
}

interface Hook {
  readonly entry: string
  readonly args?: readonly string[]
}

/**
 * Runs a script as GitHub's runner and pre-commit do, in a repository with flags. Returns its exit code and its output.
 */
type Run = (script: string, env?: NodeJS.ProcessEnv) => { readonly status: number | null; readonly said: string }

async function repository(): Promise<{
  readonly run: Run
  readonly write: (flag: object) => void
  readonly url: string
}> {
  const { url } = await startNode({ dataDir: ':memory:', cluster: uniqueCluster() })
  const folder = makeDirectory()
  mkdirSync(join(folder, 'flags'))
  return {
    url,
    write: (flag) => writeFileSync(join(folder, 'flags/checkout.json'), JSON.stringify(flag)),
    run(script, env = {}) {
      const options = { cwd: folder, encoding: 'utf8', env: { ...process.env, FLAGS_URL: url, ...env } } as const
      const { status, stdout, stderr } = spawnSync(
        'bash',
        ['--noprofile', '--norc', '-eo', 'pipefail', '-c', script],
        options,
      )
      return { status, said: stdout + stderr }
    },
  }
}

/** Returns the steps of the action with the given inputs and the defaults of the others. */
function action(given: Readonly<Record<string, string>>): readonly ((run: Run) => ReturnType<Run>)[] {
  const { inputs, runs } = read('.github/actions/check-flags/action.yml')
  const filled = (text: string) =>
    text.replace(/\$\{\{ inputs\.([\w-]+) \}\}/g, (_, name) => given[name] ?? inputs[name].default ?? '')
  const place = { GITHUB_ACTION_PATH: join(root, '.github/actions/check-flags'), GITHUB_STEP_SUMMARY: '/dev/null' }
  return (runs.steps as Step[]).map((step) => (run) => {
    const env = Object.entries(step.env).map(([name, text]) => [name, filled(text)])
    return run(step.run, { ...place, ...Object.fromEntries(env) })
  })
}

const overdue = { key: 'checkout', lifecycle: 'temporary', expectedUntil: '2026-01-01T00:00:00Z' }

test("GitHub's action shows what files would change, and fails where they are not valid or a flag is stale", async () => {
  const { run, write, url } = await repository()
  const [plan, stale] = action({ url }) as [(run: Run) => ReturnType<Run>, (run: Run) => ReturnType<Run>]
  write(overdue)
  expect(plan(run)).toMatchObject({ status: 0, said: expect.stringContaining('+ flag checkout') })
  expect((await ask({ url }, 'GET', '/flags'))?.body).toEqual({ flags: [] })
  expect(stale(run)).toMatchObject({ status: 0 })
  await ask({ url }, 'POST', '/flags', overdue)
  expect(stale(run)).toMatchObject({ status: 1, said: expect.stringContaining('1 flag is stale') })
  write({ ...overdue, offVariation: 'none' })
  expect(plan(run)).toMatchObject({ status: 1, said: expect.stringContaining('checkout.json') })
})

test('the hooks of pre-commit do the same', async () => {
  const { run, write, url } = await repository()
  const hooks = read('.pre-commit-hooks.yaml') as Hook[]
  const [plan = '', stale = ''] = hooks.map(({ entry, args = [] }) => [join(root, entry), ...args].join(' '))
  write(overdue)
  expect(run(plan)).toMatchObject({ status: 0, said: expect.stringContaining('+ flag checkout') })
  await ask({ url }, 'POST', '/flags', overdue)
  expect(run(stale)).toMatchObject({ status: 1, said: expect.stringContaining('1 flag is stale') })
})
