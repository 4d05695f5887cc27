import type { Endpoint } from '../transport/address.ts'
import { multicastInterfaces } from '../transport/address.ts'
import { Drops } from '../transport/drops.ts'
import type { Keyring } from '../transport/keyring.ts'
import { Seal } from '../transport/seal.ts'
import { decodeHello } from './hello.ts'
import { listenToGroup } from './multicast-discovery.ts'

export interface FindOptions {
  readonly cluster: string
  readonly keyring: Keyring
  readonly group: Endpoint
  /** Determines the interfaces, as for a node. */
  readonly host: string
}

/** Maximum size of an announcement. */
const bodyBytesMax = 1_400

/**
 * Lets tools find a cluster by listening passively. Returns the URL of the first node that announces itself, or null
 * after `deadlineMs`. Each node announces every 5 s, or a large cluster twice a second in total.
 */
export async function findNode({ host, group, ...mesh }: FindOptions, deadlineMs: number): Promise<string | null> {
  const seal = new Seal({ ...mesh, address: '', bodyBytesMax, drops: new Drops() })
  const { promise, resolve } = Promise.withResolvers<string | null>()
  const stop = await listenToGroup(group, multicastInterfaces(host), (datagram) => {
    const opened = seal.open(datagram)
    const hello = opened?.channel === 'hello' ? decodeHello(opened.body) : null
    if (hello) resolve(hello.url)
  })
  const timer = setTimeout(resolve, deadlineMs, null)
  try {
    return await promise
  } finally {
    clearTimeout(timer)
    await stop()
  }
}
