import type { KeyObject } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { bulkFrameBytesMax } from '../../src/base/limits.ts'
import { parseFlag } from '../../src/evaluation/compile/check/parse.ts'
import { splitFlag } from '../../src/evaluation/ruleset/registers.ts'
import { Drops } from '../../src/mesh/transport/drops.ts'
import { Seal } from '../../src/mesh/transport/seal.ts'
import { ask } from '../../test/support/cluster/api.ts'
import type { NodeProcess } from '../../test/support/cluster/launch.ts'
import { type RawPeer, startRawPeer } from '../../test/support/cluster/raw-peer.ts'
import { until } from '../../test/support/cluster/until.ts'

/** Traffic recorded between a real peer and a real node. The node has applied its contents. */
export interface Traffic {
  readonly peer: RawPeer
  readonly datagrams: readonly Uint8Array[]
  /** Decrypted bodies of its bulk requests. */
  readonly frames: readonly Uint8Array[]
}

/** Maximum recorded envelopes and frames. This covers each kind and takes little memory. */
const datagramsMax = 2_000
const framesMax = 500
/** Minimum datagrams of a recording that is worth modifying. */
const datagramsMin = 60
const framesMin = 3

/**
 * Connects a peer to the node and records their traffic. Both write small and large flags, create, change and delete
 * them, and request acknowledgements. Resolves when both hold the same ruleset.
 */
export async function recordTraffic(
  node: NodeProcess,
  cluster: string,
  keyring: readonly KeyObject[],
): Promise<Traffic> {
  const datagrams: Uint8Array[] = []
  const frames: Uint8Array[] = []
  const keep = (kept: Uint8Array[], max: number) => (bytes: Uint8Array) => {
    if (kept.length < max) kept.push(Buffer.from(bytes))
  }
  for (let i = 0; i < 5; i++)
    await write(node, 'POST', '/flags', { key: `theirs-${i}`, description: 'x'.repeat(3_000) })
  const onDatagram = keep(datagrams, datagramsMax)
  const onFrame = keep(frames, framesMax)
  const peer = await startRawPeer(cluster, { keyring, join: meshAddressOf(node), onDatagram, onFrame })
  await agreement(node, peer)
  for (let i = 0; datagrams.length < datagramsMin || frames.length < framesMin || i < 10; i++) {
    // Every third flag is too large for a packet, so the node announces it and the peer fetches it.
    const more = i % 3 === 0 ? { description: 'y'.repeat(2_000) } : {}
    peer.write(
      splitFlag(parseFlag('default', { key: `ours-${i % 10}`, ...more }), { birth: '', ended: '', by: 'the fuzzer' }),
    )
    if (i % 5 === 0) peer.write([{ key: `flag|default|gone-${i}|definition`, value: null }])
    await write(node, 'PATCH', `/flags/theirs-${i % 5}?ack=one`, { description: `changed ${i}` })
    await delay(20)
  }
  await agreement(node, peer)
  return { peer, datagrams, frames }
}

/** Returns the mesh address of the node. */
export function meshAddressOf(node: NodeProcess): string {
  const listening = node.log.find(({ msg }) => msg === 'listening')
  if (typeof listening?.mesh !== 'string') throw new Error('the node does not say where it listens')
  return listening.mesh
}

/** Waits until the node and the peer hold the same ruleset. Returns its root hash. */
export function agreement(node: NodeProcess, { rules }: RawPeer): Promise<string> {
  return until('the node and its peer hold the same', async () => {
    const response = await ask(node, 'GET', '/health')
    return response?.body.root === rules.root() ? rules.root() : null
  })
}

/** Opens an envelope of another sender. Uses a new replay window each time, so that repeated envelopes open too. */
export function openEnvelope(
  bytes: Uint8Array,
  cluster: string,
  keyring: readonly KeyObject[],
): ReturnType<Seal['open']> {
  const options = { cluster, keyring, address: '127.0.0.1:1', bodyBytesMax: bulkFrameBytesMax, drops: new Drops() }
  return new Seal(options).open(bytes)
}

async function write(node: NodeProcess, method: string, path: string, body: object): Promise<void> {
  const response = await ask(node, method, path, body)
  if (response === null || response.status >= 300) throw new Error(`${method} ${path} was answered ${response?.status}`)
}
