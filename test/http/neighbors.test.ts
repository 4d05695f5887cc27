import { expect, test } from 'vitest'
import { createNeighborHeaders, isFromMesh } from '../../src/http/neighbors.ts'
import { livePeer, loneNode } from '../support/in-memory/node-view.ts'

const id = 'a'.repeat(16)
const self = (publicUrl: string | null) => livePeer({ id, url: 'http://10.0.0.1', publicUrl })
const peer = livePeer({ id: 'b'.repeat(16), url: 'http://10.0.0.2' })
const proxied = livePeer({ id: 'c'.repeat(16), url: 'http://10.0.0.3', publicUrl: 'https://c.example/ff' })

test.each([
  ['without public URLs, nodes by those of the peers', [self(null), peer], 'http://10.0.0.2'],
  ['a node by its public URL', [self(null), peer, proxied], 'http://10.0.0.2, https://c.example/ff'],
  ['behind a proxy, nodes with a public URL alone', [self('https://a.example'), peer, proxied], 'https://c.example/ff'],
  ['behind one load balancer, no others', [self('https://c.example/ff'), peer, proxied], ''],
])('clients are notified of %s', (_what, members, expected) => {
  expect(createNeighborHeaders(loneNode({ id, members: () => members }))()).toEqual({ 'flags-nodes': expected })
})

test('clients learn of near nodes first, and of each other region', () => {
  const inRegion = (region: string, roundTripMs: number) =>
    Array.from({ length: 20 }, (_, i) => livePeer({ url: `http://${region}-${i}`, region, roundTripMs }))
  const members = [
    ...inRegion('asia', 200),
    ...inRegion('us', 90),
    ...inRegion('eu', 1),
    livePeer({ id, region: 'eu' }),
  ]
  const headers = createNeighborHeaders(loneNode({ id, members: () => members }))()
  const regionsIn = (list = '') => list.match(/eu|us|asia/g)
  expect(regionsIn(headers['flags-nodes'])).toEqual(['eu', 'eu', 'eu', 'eu', 'eu', 'us', 'asia', 'us'])
  expect(regionsIn(headers['flags-distant-nodes'])).toEqual(['us', 'asia', 'us'])
})

test('a page that came by a public URL is one of the mesh', () => {
  const isOurs = isFromMesh(loneNode({ members: () => [proxied] }))
  expect(['https://c.example', 'http://10.0.0.3', 'https://d.example'].map(isOurs)).toEqual([true, true, false])
})
