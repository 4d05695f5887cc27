import { signIn } from '../../../compatibility/recordings.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../../support/cluster/node-process.ts'
import { createDriver, type Driver } from '../../../support/generators/driver.ts'
import {
  contexts as allContexts,
  environments,
  flagKeys,
  namespaces,
  newFlagKeys,
} from '../../../support/generators/names.ts'
import { runSurrounded, type Surroundings } from './surroundings.ts'

const adminKey = 'admin-key-for-the-comparison-of-programs'

/** Each user in one company. Every step costs the evaluations of all flags in all environments. */
const contexts = allContexts.filter((_, index) => index % 3 === 0)

/** A node without data, and the command line of the same program. */
export interface RunningProgram {
  readonly driver: Driver
  /** Applies to the next commands. */
  surroundings: Surroundings
  /** Returns the results of all contexts, by namespace, environment and flag. */
  evaluations(): Promise<Readonly<Record<string, string>>>
  /** Returns the version of the last write to a flag or segment. */
  lastWrite(): Promise<string | undefined>
  stop(): Promise<unknown>
}

/** Starts the file `program`. `startMs` is the origin of generated times. */
export async function startProgram(program: string, startMs: number): Promise<RunningProgram> {
  const env = { ...signIn, FLAGS_ADMIN_KEY: adminKey }
  const args = ['--multicast', 'off']
  const node = await startNode({ dataDir: ':memory:', cluster: uniqueCluster(), args, env, program })
  const folder = makeDirectory()
  const driver = createDriver({
    ...{ url: node.url, adminKey, folder, startMs },
    runCommand: (argv, variables) =>
      runSurrounded(argv, variables, { program, folder, surroundings: running.surroundings }),
  })

  async function evaluate(namespace: string, environment: string): Promise<readonly [string, string][]> {
    const keys = [...flagKeys, ...newFlagKeys]
    const body = { requests: keys.flatMap((flagKey) => contexts.map((context) => ({ flagKey, context }))) }
    const query = { namespace, environment }
    const { json } = await driver.run({ caller: 'owner', method: 'POST', path: '/evaluate/batch', query, body })
    const { results } = json as { readonly results: readonly { readonly value?: unknown }[] }
    const values = results.map(({ value }) => String(value ?? '-'))
    return keys.map((key) => [`${key} in ${environment} of ${namespace}`, values.splice(0, contexts.length).join()])
  }

  const running: RunningProgram = {
    driver,
    surroundings: { input: 'script', scope: 'variables' },
    async evaluations() {
      const all = namespaces.flatMap((namespace) => environments.map((name) => evaluate(namespace, name)))
      return Object.fromEntries((await Promise.all(all)).flat())
    },
    async lastWrite() {
      const { json } = await driver.run({ caller: 'owner', method: 'GET', path: '/audit', query: { limit: '5' } })
      const { entries } = json as { readonly entries: readonly { readonly kind: string; readonly version: string }[] }
      return entries.find(({ kind }) => kind === 'flag' || kind === 'segment')?.version
    },
    stop: () => node.end('SIGKILL'),
  }
  return running
}
