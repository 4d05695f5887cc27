import { expect, test } from 'vitest'
import { ask } from '../support/cluster/api.ts'
import { startNode, uniqueCluster } from '../support/cluster/node-process.ts'

const start = () => startNode({ dataDir: ':memory:', cluster: uniqueCluster() })

test('the first requests of a node for lazy routes arrive together, and each is answered with its body', async () => {
  const node = await start()
  const writes = Array.from({ length: 20 }, (_, i) =>
    ask(node, 'POST', '/segments', { key: `s-${i}`, included: ['x'.repeat(60)] }),
  )
  const preflight = fetch(`${node.url}/ofrep/v1/evaluate/flags`, {
    method: 'OPTIONS',
    headers: { origin: 'https://shop.test', 'access-control-request-method': 'POST' },
  })
  const wrongMethod = fetch(`${node.url}/health`, { method: 'POST' })
  expect((await Promise.all(writes)).map((response) => response?.status)).toEqual(writes.map(() => 201))
  expect((await preflight).headers.get('access-control-allow-origin')).toBe('*')
  expect((await wrongMethod).headers.get('allow')).toBe('GET, HEAD')
  expect(await node.end('SIGTERM')).toBe(0)
})

test('a repeated batch of events gets its first response, also if the complete API exists meanwhile', async () => {
  const node = await start()
  const batch = { batch: 'b-1', events: [{ event: 'purchase', context: { targetingKey: 'ann' } }] }
  const first = await ask(node, 'POST', '/track', batch)
  expect(first?.status).toBe(202)
  expect((await ask(node, 'GET', '/segments'))?.status).toBe(200)
  expect(await ask(node, 'POST', '/track', batch)).toEqual(first)
})
