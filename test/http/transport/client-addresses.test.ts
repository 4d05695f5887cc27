import { assert, constantFrom, ipV4, ipV6, oneof, property, string } from 'fast-check'
import { expect, test } from 'vitest'
import { readConfig } from '../../../src/config/config.ts'
import { ClientAddresses } from '../../../src/http/transport/client-addresses.ts'

const proxies = '10.0.0.0/8, 192.0.2.1, fd00::/8'

function addressesBehind(trustProxy: string, isBehindWorkers = false): ClientAddresses {
  return new ClientAddresses(readConfig(['--trust-proxy', trustProxy], {}).trustedProxies, isBehindWorkers)
}

function clientOf(addresses: ClientAddresses, remoteAddress: string | undefined, header?: string): string {
  return addresses.ofRequest({ socket: { remoteAddress } as never, headers: { 'x-forwarded-for': header } })
}

test.each([
  ['10.0.0.5', undefined, '10.0.0.5'],
  ['10.0.0.5', '203.0.113.7', '203.0.113.7'],
  ['10.0.0.5', '198.51.100.1, 203.0.113.7', '203.0.113.7'],
  ['10.0.0.5', '198.51.100.1,203.0.113.7, 192.0.2.1', '203.0.113.7'],
  ['10.0.0.5', '10.1.1.1, 10.2.2.2', '10.1.1.1'],
  ['10.0.0.5', '203.0.113.7:4711', '203.0.113.7'],
  ['10.0.0.5', '::FFFF:cb00:7107', '203.0.113.7'],
  ['10.0.0.5', '[2001:DB8:0:0:0:0:0:1]:4711', '2001:db8::1'],
  ['10.0.0.5', '203.0.113.7, unknown', '10.0.0.5'],
  ['10.0.0.5', '', '10.0.0.5'],
  ['::ffff:10.0.0.5', '203.0.113.7', '203.0.113.7'],
  ['fd00::5', '2001:0db8::0001', '2001:db8::1'],
  ['192.0.2.2', '203.0.113.7', '192.0.2.2'],
  ['::ffff:192.0.2.2', undefined, '192.0.2.2'],
])('a connection from %s with X-Forwarded-For %j is the client %s, also through a worker', (peer, header, client) => {
  expect(clientOf(addressesBehind(proxies), peer, header)).toBe(client)
  const fromWorker = header === undefined ? peer : `${header}, ${peer}`
  expect(clientOf(addressesBehind(proxies, true), undefined, fromWorker)).toBe(client)
})

test('the header that a caller sends never changes its address', () => {
  const [direct, byWorkers] = [addressesBehind(proxies), addressesBehind(proxies, true)]
  const sent = oneof(string(), ipV4(), ipV6(), constantFrom('10.0.0.1', '10.0.0.1,'.repeat(40), ','))
  assert(
    property(sent, (header) => {
      expect(clientOf(direct, '203.0.113.7', header)).toBe('203.0.113.7')
      expect(clientOf(direct, '10.0.0.5', `${header}, 203.0.113.7`)).toBe('203.0.113.7')
      expect(clientOf(byWorkers, undefined, `${header}, 203.0.113.7`)).toBe('203.0.113.7')
      // The connection is already closed.
      expect(clientOf(direct, undefined, header)).toBe('')
      expect(clientOf(byWorkers, undefined, `${header}, `)).toBe('')
    }),
  )
})

test('the hint names an unlisted sender of the header for ten minutes, and no caller behind a listed proxy', () => {
  const addresses = addressesBehind(proxies)
  clientOf(addresses, '10.0.0.5', '198.51.100.1, 203.0.113.7')
  clientOf(addresses, '192.0.2.2')
  expect(addresses.hints()).toEqual([])
  clientOf(addresses, '192.0.2.2', '203.0.113.7')
  expect(addresses.hints()).toEqual([expect.stringMatching(/from 192\.0\.2\.2, .* --trust-proxy$/)])
  expect(addresses.hints(performance.now() + 600_000)).toEqual([])
})

test.each(['true', '*', 'nginx', '0.0.0.0/0', '::/0', '10.0.0.0/33', '10.0.0.1:80', '10.0.0.1 10.0.0.2'])(
  'a node does not start with --trust-proxy %s',
  (text) => expect(() => addressesBehind(text)).toThrow('--trust-proxy'),
)
