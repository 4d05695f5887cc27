import { SocketAddress } from 'node:net'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { fullIPv6, toNetwork } from '../../src/base/to-network.ts'

test('the shortcut for full IPv6 addresses agrees with parsing them', () => {
  const groups = fc.array(fc.nat(0xffff), { minLength: 7, maxLength: 7 })
  fc.assert(
    fc.property(groups, (groups) => {
      const address = `2a00:${groups.map((group) => group.toString(16)).join(':')}`
      expect(fullIPv6.test(address)).toBe(!groups.includes(0))
      expect(toNetwork(address)).toBe(toNetwork(address.toUpperCase()))
      if (fullIPv6.test(address)) expect(new SocketAddress({ address, family: 'ipv6' }).address).toBe(address)
    }),
  )
})
