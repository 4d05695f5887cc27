import { once } from 'node:events'
import { type AddressInfo, connect } from 'node:net'
import { expect, test } from 'vitest'
import { createTestbed } from '../testbed.ts'

test('a client that leaves before a large response causes no error in the log', async () => {
  const { app, send, log } = await createTestbed()
  await send('POST', '/segments', { key: 'all', included: Array.from({ length: 20_000 }, () => crypto.randomUUID()) })
  await send('POST', '/flags', { key: 'a', rules: [{ if: { segment: 'all' }, serve: { variation: 'on' } }] })
  const url = await app.listen({ host: '127.0.0.1', port: 0 })
  const client = connect((app.server.address() as AddressInfo).port, '127.0.0.1')
  client.write('GET /ruleset HTTP/1.1\r\nHost: x\r\nAccept-Encoding: gzip\r\n\r\n')
  await once(app.server, 'request')
  client.resetAndDestroy()

  // This request waits for the same document, so it finishes after the abandoned one.
  await (await fetch(`${url}/ruleset`, { headers: { 'accept-encoding': 'gzip' } })).text()
  expect(log.filter(({ msg }) => msg === 'request failed')).toEqual([])
})
