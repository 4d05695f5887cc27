import { MeshOfNodes } from '../../test/support/cluster/mesh-of-nodes.ts'
import { type Crowd, createCrowd, type LoggedEvent } from './crowd.ts'

/** Returns nodes with their default settings, which find each other by multicast. */
export async function flagsCrowd(count: number): Promise<Crowd> {
  const mesh = await MeshOfNodes.start(1)
  // The first start builds the program and fills its compile cache.
  await mesh.nodes[0]?.end('SIGTERM')
  return createCrowd({ name: 'Flags', count, spawn: () => mesh.launch(), parse })
}

function parse(line: string): LoggedEvent | undefined {
  if (!line.startsWith('{')) return undefined
  const { msg, address: member } = JSON.parse(line) as { readonly msg: string; readonly address: string }
  if (msg === 'listening') return { type: 'started' }
  if (msg === 'member up') return { type: 'up', member }
  return msg === 'member down' ? { type: 'down', member } : undefined
}
