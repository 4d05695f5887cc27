// @module-tag heavy
import { expect, test } from 'vitest'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

const evaluationsAt = async (node: NodeProcess) =>
  ((await (await fetch(`${node.url}/flags/f/usage`)).json()) as { evaluations?: number }).evaluations

test('every node reports the evaluations of all nodes, and a restarted node still has its counts', async () => {
  const cluster = uniqueCluster()
  const dataDir = makeDirectory()
  const [one, other] = await Promise.all([startNode({ dataDir, cluster }), startNode({ dataDir: ':memory:', cluster })])
  const headers = { 'content-type': 'application/json' }
  await fetch(`${one.url}/flags`, { method: 'POST', headers, body: '{"key":"f","enabled":true}' })
  await expect.poll(async () => (await fetch(`${other.url}/flags/f`)).status).toBe(200)
  for (const node of [one, other, other]) await fetch(`${node.url}/flags/f/evaluate?user_id=u`)
  await expect.poll(() => Promise.all([one, other].map(evaluationsAt)), { interval: 500 }).toEqual([3, 3])
  await fetch(`${one.url}/flags/f/evaluate?user_id=u`)
  await one.end('SIGTERM')
  const again = await startNode({ dataDir, cluster })
  await expect.poll(() => evaluationsAt(again)).toBe(4)
})

test('a client report that is repeated, on other nodes or on all concurrently, counts once in the mesh', async () => {
  const cluster = uniqueCluster()
  const start = (...args: string[]) => startNode({ dataDir: ':memory:', cluster, args })
  const nodes = await Promise.all([start(), start(), start('--workers', '2')])
  const post = async ({ url }: NodeProcess, path: string, body: object) => {
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(url + path, { method: 'POST', headers, body: JSON.stringify(body) })
    return (await response.json()) as { counted?: boolean; taken?: number }
  }
  const liveAt = async ({ url }: NodeProcess) => {
    const { members } = (await (await fetch(`${url}/mesh`)).json()) as { members: { state: string }[] }
    return members.filter(({ state }) => state === 'alive').length
  }
  await expect.poll(() => Promise.all(nodes.map(liveAt)), { interval: 200 }).toEqual([3, 3, 3])
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  await post(nodes[0]!, '/flags', { key: 'f', enabled: true, rolloutPercentage: 50, experiment })
  const knows = async ({ url }: NodeProcess) => (await fetch(`${url}/flags/f`)).status
  await expect.poll(() => Promise.all(nodes.map(knows)), { interval: 200 }).toEqual([200, 200, 200])

  const report = (sequence: number) => ({ client: 'c', sequence, counts: [{ flag: 'f', reason: 'SPLIT', count: 5 }] })
  const batch = (name: string) => ({ batch: name, events: [{ event: 'purchase', context: { targetingKey: 'u' } }] })
  for (const sequence of [1, 2, 3]) {
    const again = [...nodes.slice(sequence % 3), ...nodes]
    const inTurn = []
    for (const node of again) inTurn.push(await post(node, '/usage', report(2 * sequence)))
    expect(inTurn.map(({ counted }) => counted)).toEqual(again.map((_, i) => i === 0))
    const atOnce = await Promise.all(again.map((node) => post(node, '/usage', report(2 * sequence + 1))))
    expect(atOnce.filter(({ counted }) => counted)).toHaveLength(1)
    const tracked = await Promise.all(nodes.map((node) => post(node, '/track', batch(`batch ${sequence}`))))
    expect(tracked.map(({ taken }) => taken).sort()).toEqual([0, 0, 1])
  }
  await expect.poll(() => Promise.all(nodes.map(evaluationsAt)), { interval: 500 }).toEqual([30, 30, 30])
})
