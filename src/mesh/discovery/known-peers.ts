import { deadMembersMax } from '../../base/limits.ts'
import type { MemberView } from '../../replica/ports.ts'
import { isAddress, isId, isName, isUrl, parseFields } from '../transport/fields.ts'

/** A peer that the node remembers across restarts. */
export type KnownPeer = Pick<MemberView, 'id' | 'name' | 'address' | 'url'>

/**
 * Encodes the members that have not left gracefully, preferring live ones if there are too many. The output is
 * deterministic. Members with this node's ID are its earlier addresses.
 */
export function encodePeers(members: readonly MemberView[], { id: self }: Pick<MemberView, 'id'>): string {
  const peers = members.filter(({ id, state }) => state !== 'left' && id !== self)
  const kept = [...peers]
    .sort((a, b) => Number(a.state === 'dead') - Number(b.state === 'dead'))
    .slice(0, deadMembersMax)
  const byAddress = kept.sort((a, b) => (a.address < b.address ? -1 : 1))
  return JSON.stringify(byAddress.map(encodePeer))
}

/** Decodes the result of `encodePeers`. Omits invalid peers. */
export function decodePeers(text: string): readonly KnownPeer[] {
  const rows = parseFields(Buffer.from(text)) ?? []
  return rows.slice(0, deadMembersMax).flatMap((row) => decodePeer(row) ?? [])
}

export function encodePeer({ id, name, address, url }: KnownPeer): readonly string[] {
  return [id, name, address, url]
}

export function decodePeer(row: unknown): KnownPeer | undefined {
  const [id, name, address, url] = Array.isArray(row) ? row : []
  return isId(id) && isName(name) && isAddress(address) && isUrl(url) ? { id, name, address, url } : undefined
}
