import { neighborsListedMax } from '../base/limits.ts'
import { groupByRegion } from '../base/regions.ts'
import type { MeshMember, NodeView } from './ports.ts'

/** Milliseconds to cache the members, because thousands of clients can connect in a short time. */
const rememberedMs = 1_000

/** Nodes of other regions that a response names at least, if there are as many. */
const distantMin = 3

/** The headers that name other nodes, as lists of URLs. */
export type NodeHeaders = {
  /** The near nodes come first. */
  readonly 'flags-nodes': string
  /** The part of them in other regions. Missing if there is none. */
  readonly 'flags-distant-nodes'?: string
}

/**
 * Builds the headers that tell clients which nodes to fail over to. They only contain URLs of live members, so keys
 * with the evaluate role may see them. A long list is sampled at random to spread the clients.
 */
export function createNeighborHeaders({ id, members }: Pick<NodeView, 'id' | 'members'>): () => NodeHeaders {
  const living = remembered(() => {
    const all = members()
    const self = all.find((member) => member.id === id)
    const own = self?.publicUrl
    const peers = all.filter((member) => member !== self && member.state === 'alive')
    const seen = new Set([own])
    // If clients need a public URL for this node, they need one for every node.
    const listUrls = ({ publicUrl, url }: MeshMember) => {
      const named = publicUrl ?? own ?? url
      if (seen.has(named)) return []
      seen.add(named)
      return named
    }
    return groupByRegion(peers, self?.region).map(({ isOwn, members }) => ({ isOwn, urls: members.flatMap(listUrls) }))
  })
  return () => {
    const regions = living().map(({ isOwn, urls }) => ({ isOwn, urls: sampleUrls(urls) }))
    const near = regions.find(({ isOwn }) => isOwn)?.urls ?? []
    // One node of each region, then a second one of each.
    const others = regions.flatMap(({ isOwn, urls }) => (isOwn ? [] : urls.map((url, turn) => ({ url, turn }))))
    const distant = others
      .sort((a, b) => a.turn - b.turn)
      .slice(0, Math.max(distantMin, neighborsListedMax - near.length))
      .map(({ url }) => url)
    const all = [...near.slice(0, neighborsListedMax - distant.length), ...distant]
    return { 'flags-nodes': all.join(', '), ...(distant.length > 0 && { 'flags-distant-nodes': distant.join(', ') }) }
  }
}

function sampleUrls(urls: readonly string[]): readonly string[] {
  if (urls.length <= neighborsListedMax) return urls
  const start = Math.floor(Math.random() * urls.length)
  return Array.from({ length: neighborsListedMax }, (_, i) => urls[(start + i) % urls.length] as string)
}

/**
 * Returns a test for whether a page's origin is a node of this mesh, alive or not. All loopback names count as equal,
 * because people use them interchangeably.
 */
export function isFromMesh({ members }: Pick<NodeView, 'members'>): (origin: string) => boolean {
  const plain = (url: string) => url.replace(/\/\/(localhost|\[::1\])(?=:|$)/, '//127.0.0.1')
  const origins = remembered(
    () =>
      new Set(
        members().flatMap(({ url, publicUrl }) => [url, ...(publicUrl ? [new URL(publicUrl).origin] : [])].map(plain)),
      ),
  )
  return (origin) => origins().has(plain(origin))
}

function remembered<T>(read: () => T): () => T {
  let held: { readonly value: T; readonly atMs: number } | undefined
  return () => {
    const nowMs = performance.now()
    if (!held || nowMs - held.atMs > rememberedMs) held = { value: read(), atMs: nowMs }
    return held.value
  }
}
