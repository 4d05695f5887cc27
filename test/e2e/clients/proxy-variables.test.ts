import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { adminKey, startService } from '../one-server/testbed.ts'
import { ClientGroup } from './client-group.ts'

test('clients use the proxy of HTTP_PROXY only for a node that they cannot reach directly', async () => {
  const { balancer } = await startService({ count: 1 })
  const hosts = new Set<string>()
  const proxy = createServer((incoming, outgoing) => {
    const { method, headers, url = '' } = incoming
    const { host, pathname, search } = new URL(url)
    hosts.add(host)
    const onward = request(balancer.url + pathname + search, { method, headers }, (response) =>
      pipeline(response, outgoing.writeHead(response.statusCode ?? 502, response.headers), () => undefined),
    )
    pipeline(incoming, onward, () => undefined)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => proxy.close().closeAllConnections())
  await once(proxy, 'listening')
  const env = { HTTP_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` }
  // This address means the own machine, but Go does not exempt it from proxies.
  const [direct, hidden] = [new URL(balancer.url).port, await freeTcpPort()].map((port) => `0.0.0.0:${port}`)
  for (const host of [direct, hidden]) {
    const group = await ClientGroup.start({ urls: [`http://${host}`], apiKey: adminKey, env }, ['python', 'go'])
    await group.expectSoon((service) => service.evaluate('pay'), { value: true })
  }
  expect([...hosts]).toEqual([hidden])
})
