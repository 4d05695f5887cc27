import { createHash } from 'node:crypto'
import type { Keyring } from '../transport/keyring.ts'

/** The configuration that the nodes of a mesh have in common. */
export interface MeshIdentity {
  /** The name, which several meshes can have. */
  readonly mesh: string
  /** Shows whether nodes have the same key, without revealing it. '' without a key. */
  readonly meshKey: string
}

/** With several keys, the result changes only once during a key rotation. */
export function meshIdentity(cluster: string, keyring: Keyring): MeshIdentity {
  const keys = keyring.filter((key) => key !== null)
  const hashes = keys.map((key) => createHash('sha256').update('flags mesh').update(key.export()).digest('hex'))
  return { mesh: cluster, meshKey: hashes.sort()[0]?.slice(0, 8) ?? '' }
}
