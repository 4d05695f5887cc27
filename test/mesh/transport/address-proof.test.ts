import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seededRandom } from '../../../src/base/random.ts'
import { AddressProof } from '../../../src/mesh/transport/address-proof.ts'

const address = '10.0.0.2:7946'

test('a cookie proves its address for ten seconds at least and twenty at most, and no other', () => {
  const proof = new AddressProof(seededRandom(1))
  fc.assert(
    fc.property(fc.nat(10_000_000), fc.nat(60_000), (atMs, laterMs) => {
      const cookie = proof.createCookie(address, atMs)
      const holds = proof.isProof(address, cookie, atMs + laterMs)
      if (laterMs <= 10_000) expect(holds).toBe(true)
      if (laterMs >= 20_000) expect(holds).toBe(false)
      expect(proof.isProof('10.0.0.3:7946', cookie, atMs + laterMs)).toBe(false)
    }),
  )
})

test('a cookie is a whole number that every node takes for that of a probe, and that swim itself never counts to', () => {
  const proof = new AddressProof(seededRandom(2))
  fc.assert(
    fc.property(fc.string(), fc.nat(), (anybody, atMs) => {
      const cookie = proof.createCookie(anybody, atMs)
      expect(Number.isSafeInteger(cookie)).toBe(true)
      expect(cookie).toBeGreaterThanOrEqual(2 ** 52)
      expect(JSON.parse(JSON.stringify(cookie))).toBe(cookie)
    }),
  )
})

test('each process has a secret of its own, and small numbers prove nothing', () => {
  const [one, other] = [new AddressProof(seededRandom(3)), new AddressProof(seededRandom(4))]
  expect(other.isProof(address, one.createCookie(address, 0), 0)).toBe(false)
  for (let seq = 0; seq < 1_000; seq++) expect(one.isProof(address, seq, 0)).toBe(false)
})
