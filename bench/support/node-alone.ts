import type { ChildProcess } from 'node:child_process'
import { type NodeProcess, spawnMain, whenReady } from '../../test/support/cluster/launch.ts'
import { flagsAsked } from './questions.ts'
import { onCore } from './wrk.ts'

interface Alone {
  /** The root of another checkout. */
  readonly root?: string | undefined
  readonly dataDir?: string
  /** Further command-line options. */
  readonly args?: readonly string[]
  readonly env?: NodeJS.ProcessEnv
}

/** Starts a single node on core 0 with default settings, and imports the flags for the requests. */
export async function startNode({
  root,
  dataDir = ':memory:',
  args = [],
  env = {},
}: Alone = {}): Promise<NodeProcess & { readonly child: ChildProcess }> {
  const alone = ['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', dataDir, ...args]
  const child = spawnMain(alone, { within: onCore(0), root, env })
  const node = await whenReady(child)
  for (const [namespace, flags] of Object.entries(flagsAsked)) {
    const imported = await fetch(`${node.url}/import?namespace=${namespace}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ flags }),
    })
    if (imported.status !== 200) throw new Error(`the import is answered with ${await imported.text()}`)
  }
  return { ...node, child }
}
