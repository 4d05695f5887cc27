import { afterAll, expect, test } from 'vitest'
import { convergence } from '../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

const cluster = uniqueCluster()
const nodes = await Promise.all([0, 1, 2].map(() => startNode({ dataDir: makeDirectory(afterAll), cluster }, afterAll)))
await convergence(nodes)

function request(index: number, method: string, path: string, body?: object, headers = {}): Promise<Response> {
  const json = body === undefined ? {} : { body: JSON.stringify(body) }
  const url = `${(nodes[index] as NodeProcess).url}/api/v1${path}`
  return fetch(url, { method, headers: { 'content-type': 'application/json', ...headers }, ...json })
}

function minVersion(key: string, version: string): object {
  return { 'flags-min-version': `${key}=${version}` }
}

test('a writer that requests acknowledgements learns how many nodes have the write on disk, even if one is suspended', async () => {
  const all = await request(0, 'POST', '/flags?ack=all&timeoutMs=10000', { key: 'asked' })
  expect([all.status, all.headers.get('flags-replicated')]).toEqual([201, '3/3'])
  process.kill((nodes[2] as NodeProcess).pid, 'SIGSTOP')
  const majority = await request(0, 'PATCH', '/flags/asked?ack=majority&timeoutMs=10000', { description: 'second' })
  expect([majority.status, majority.headers.get('flags-replicated')]).toEqual([200, '2/3'])
  process.kill((nodes[2] as NodeProcess).pid, 'SIGCONT')
})

test('?ack=one waits for a single peer even if another one hangs, and a single node does not wait', async () => {
  // After the previous test, the others can hold node 2 dead for a moment.
  await convergence(nodes)
  process.kill((nodes[2] as NodeProcess).pid, 'SIGSTOP')
  try {
    const ended: string[] = []
    const [one, all] = await Promise.all(
      ['ack=one&timeoutMs=30000', 'ack=all&timeoutMs=5000'].map(async (query) => {
        const response = await request(0, 'POST', `/flags?${query}`, { key: query.slice(4, 7) })
        ended.push(query.slice(4, 7))
        return [response.status, response.headers.get('flags-replicated')]
      }),
    )
    expect(one).toEqual([201, '2/3'])
    expect(all).toEqual([201, '2/3'])
    // The request with ack=one received its response first.
    expect(ended).toEqual(['one', 'all'])
  } finally {
    process.kill((nodes[2] as NodeProcess).pid, 'SIGCONT')
  }
  const hermit = await startNode({ dataDir: ':memory:', cluster: uniqueCluster() })
  // The node does not wait without peers, although the timeout is a minute.
  const url = `${hermit.url}/api/v1/flags?ack=one&timeoutMs=60000`
  const headers = { 'content-type': 'application/json' }
  const patience = AbortSignal.timeout(30_000)
  const alone = await fetch(url, { method: 'POST', headers, body: '{"key":"alone"}', signal: patience })
  expect([alone.status, alone.headers.get('flags-replicated')]).toEqual([201, '1/1'])
})

test('a client that writes on one node reads and changes the result on any other, or gets a stale marker', async () => {
  const versionOf = (response: Response) => response.headers.get('etag')?.replaceAll('"', '') ?? ''
  // The previous test suspended node 2, so the others can hold it dead for a moment.
  await convergence(nodes)
  const created = await request(0, 'POST', '/flags?ack=all&timeoutMs=10000', { key: 'mine', description: '0' })
  expect([created.status, created.headers.get('flags-replicated')]).toEqual([201, '3/3'])
  let version = versionOf(created)
  let fresh = 0
  for (let round = 1; round <= 20; round++) {
    const change = { description: String(round) }
    const written = await request(round % 3, 'PATCH', '/flags/mine', change, minVersion('mine', version))
    expect(written.status).toBe(200)
    version = versionOf(written)
    const read = await request((round + 1) % 3, 'GET', '/flags/mine', undefined, minVersion('mine', version))
    const { description } = (await read.json()) as { description: string }
    if (read.headers.get('flags-stale') !== null) continue
    expect(description).toBe(String(round))
    fresh++
  }
  expect(fresh).toBeGreaterThan(0)
  // A version that no node has.
  const unknown = await request(1, 'GET', '/flags/mine', undefined, minVersion('mine', 'f'.repeat(32)))
  expect([unknown.status, unknown.headers.get('flags-stale')]).toEqual([200, 'true'])
})
