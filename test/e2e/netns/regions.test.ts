import { expect, onTestFinished } from 'vitest'
import { ask, convergence, flagKeysOf, meshOf, startWriters } from '../../support/cluster/api.ts'
import { startEvaluations } from '../../support/cluster/evaluation-load.ts'
import { canDelay } from '../../support/cluster/long-link.ts'
import { until } from '../../support/cluster/until.ts'
import { declaredDeadBy, untilSeen, WireMesh, type WireNode } from '../../support/cluster/wire-mesh.ts'
import { testWith } from '../../support/test-with.ts'

/** The latency between two regions in one direction. */
const apartMs = 140
/** A node on a busy machine slows its membership down, and measures distances only afterwards. */
const deadlineMs = 240_000

testWith('vde-switch and vde-wirefilter', canDelay())(
  'three regions of three nodes lose no write and fail no evaluation while one is cut off',
  async () => {
    const mesh = new WireMesh(9)
    onTestFinished(() => mesh.stop())
    const inRegion = <Item>(items: readonly Item[], region: number) => items.filter((_, i) => i % 3 === region)
    for (const region of [0, 1, 2]) await mesh.network.addRegion(inRegion(mesh.hosts, region), apartMs / 2)
    mesh.network.lose(1)
    const nodes = await mesh.startAll(mesh.hosts)
    const first = nodes[0] as WireNode
    expect((await ask(first, 'POST', '/flags', { key: 'asked' }))?.status).toBe(201)
    await convergence(nodes)

    const urlsOf = (members: readonly { readonly url: string }[]) =>
      members
        .map(({ url }) => url)
        .sort()
        .join()
    const expected = [0, 1, 2].map((region) => urlsOf(inRegion(nodes, region))).sort()
    async function knowsRegions(node: WireNode): Promise<boolean> {
      const groups = Map.groupBy((await meshOf(node)).members, ({ region }) => region)
      return [...groups.values()].map(urlsOf).sort().join(' ') === expected.join(' ')
    }
    await until(
      'all know the regions',
      async () => (await Promise.all(nodes.map(knowsRegions))).every(Boolean) || null,
      deadlineMs,
    )
    const [lost, others] = [inRegion(nodes, 2), [...inRegion(nodes, 0), ...inRegion(nodes, 1)]]
    const far = (await meshOf(first)).members.find(({ url }) => url === lost[0]?.url)
    expect(far?.roundTripMs).toBeGreaterThan(1.8 * apartMs)
    const { headers } = await fetch(`${first.url}/ruleset`)
    expect(headers.get('flags-distant-nodes')).toContain(lost[0]?.url)
    expect(nodes.map(declaredDeadBy)).toEqual(nodes.map(() => 0))

    const load = startEvaluations(nodes, 'asked', 100)
    const writers = startWriters(nodes, 'written', 500)
    await until('the first writes', async () => writers.acknowledged.length > 9 || null)
    mesh.network.partition(
      lost.map(({ host }) => host),
      others.map(({ host }) => host),
    )
    await untilSeen(others, lost, 'dead')
    await writers.stop()
    mesh.network.heal()
    await convergence(nodes, undefined, deadlineMs)
    for (const node of nodes) {
      const held = await flagKeysOf(node)
      expect(writers.acknowledged.filter((key) => !held.has(key))).toEqual([])
    }
    expect((await load.stop()).failures).toEqual([])
  },
)
