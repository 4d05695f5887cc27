import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { createApiClient } from '../../src/cli/connection/api-client.ts'

test('a change that no longer needs approval when it is proposed counts as made', async () => {
  await using server = createServer(({ url = '' }, response) => {
    const [status, body] = url.includes('propose=true') ? [200, { key: 'f' }] : [403, { code: 'APPROVAL_REQUIRED' }]
    response.writeHead(status, { connection: 'close' }).end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const api = createApiClient({ urls: `http://127.0.0.1:${(server.address() as AddressInfo).port}` })
  expect(await api.request({ method: 'PATCH', path: '/flags/f', body: '{}' })).toEqual({ key: 'f' })
})
