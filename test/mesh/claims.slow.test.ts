import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ClaimTable } from '../../src/mesh/claim-table.ts'
import { Claims } from '../../src/mesh/claims.ts'
import { untilTrue } from '../support/cluster/until.ts'
import { networkOf } from './network-of.ts'

const names = Array.from({ length: 30 }, (_, i) => `batch-${i}`)

test('whatever comes to several nodes at the same moment is taken by one of them', async (context) => {
  const nodes = await networkOf(context).startJoined(5)
  for (const name of names.slice(0, 10)) {
    const taken = await Promise.all([...nodes, ...nodes].map(({ mesh }) => mesh.claim(name, 1)))
    expect(taken.filter(Boolean)).toHaveLength(1)
  }
})

test('what was taken is not taken again, also where the node that took it is gone, and what comes next is', async (context) => {
  const net = networkOf(context)
  const [a, b, c] = await net.startJoined(3)
  expect(await Promise.all(names.map((name) => a!.mesh.claim(name, 7)))).toEqual(names.map(() => true))
  expect(await Promise.all(names.map((name) => b!.mesh.claim(name, 7)))).toEqual(names.map(() => false))
  await net.kill(a!)
  expect(await Promise.all(names.map((name) => c!.mesh.claim(name, 6)))).toEqual(names.map(() => false))
  expect(await Promise.all(names.map((name) => b!.mesh.claim(name, 8)))).toEqual(names.map(() => true))
})

test('lost packets are sent again, and change nothing', async (context) => {
  const net = networkOf(context)
  const [a, b, c] = await net.startJoined(3)
  net.lossRatio = 0.1
  const taken = await Promise.all(names.flatMap((name) => [a, b, c].map((node) => node!.mesh.claim(name, 1))))
  expect(net.lost).toBeGreaterThan(0)
  expect(taken.filter(Boolean)).toHaveLength(names.length)
})

test('who hears from nobody takes what comes, and counts who did not answer', async (context) => {
  const net = networkOf(context)
  const [a, b] = await net.startJoined(2)
  net.cut = () => true
  expect(await Promise.all([a, b].map((node) => node!.mesh.claim('batch', 1)))).toEqual([true, true])
  await untilTrue('both have asked in vain', () =>
    net.nodes.every(({ mesh }) => mesh.counters().claimsUnanswered === 1),
  )
})

test('a book remembers the names that were claimed last', () => {
  const book = new ClaimTable(2)
  const take = (name: string, number: number) => book.take(name, number, `attempt at ${name} ${number}`)
  expect([take('a', 1), take('b', 1), take('a', 2), take('c', 1)]).toEqual([true, true, true, true])
  expect(book.take('a', 2, 'another attempt')).toBe(false)
  expect(book.take('b', 1, 'another attempt')).toBe(true)
})

test('what is neither a question nor a response is rejected and answered by nothing, and no response is longer than its question', () => {
  const sent: Uint8Array[] = []
  const claims = new Claims({ members: () => [], self: () => 'self', send: (_, body) => sent.push(body) })
  const hex = fc.stringMatching(/^[0-9a-f]{16}$/)
  const field = fc.oneof(hex, fc.nat(), fc.jsonValue())
  fc.assert(
    fc.property(fc.array(field, { maxLength: 4 }), fc.nat(60), (fields, cut) => {
      const body = Buffer.from(JSON.stringify(fields))
      for (const bytes of [body, body.subarray(0, cut)]) {
        sent.length = 0
        const isUnderstood = claims.onMessage('peer', bytes)
        expect(isUnderstood || sent.length === 0).toBe(true)
        expect(Buffer.concat(sent).length).toBeLessThan(bytes.length + 1)
      }
    }),
  )
  expect(claims.onMessage('peer', Buffer.from(JSON.stringify(['a'.repeat(16), 1, 'b'.repeat(16)])))).toBe(true)
  expect(String(sent.at(-1))).toBe(JSON.stringify(['b'.repeat(16), 1]))
})
