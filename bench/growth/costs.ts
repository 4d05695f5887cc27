import { usualCompany } from '../../test/support/usual-company.ts'
import { followers, received } from './clients.ts'
import {
  connect,
  costOfChange,
  costOfPoll,
  costOfUser,
  largest,
  medianOf,
  polls,
  type Sizes,
  store,
  writeHistory,
} from './company.ts'
import { adminKey, type Cost, ProbedNode } from './probed-node.ts'

export interface Costs {
  /** After a restart and a scrape. */
  readonly liveMb: number
  readonly actions: Readonly<Record<string, Cost>>
}

/** Measures one company, with its data in `folder`. */
export async function measureCosts(folder: string, sizes: Sizes): Promise<Costs> {
  const company = usualCompany(sizes)
  const actions: Record<string, Cost> = {}
  let node = await ProbedNode.start(folder, { servesFlagd: true })
  const read = (path: string) => node.costOf(() => node.send('GET', path))
  const key = await store(node, company)
  const imported = new Date().toISOString()
  await writeHistory(node, company, sizes.history)
  await node.rest()

  for (const kind of Object.keys(followers) as (keyof typeof followers)[]) {
    const clients = await connect(node, kind, sizes.clients, key)
    actions[`change, ${kind}`] = await costOfChange(node, company, clients)
    for (const client of clients) client.close()
  }
  for (const kind of Object.keys(polls) as (keyof typeof polls)[])
    actions[`poll, ${kind}`] = await costOfPoll(node, company, kind)
  const everywhere = company.scopes.map((scope) => followers.launchdarkly(node, scope, adminKey))
  await received(everywhere)
  await node.rest()
  actions['change, all scopes'] = await costOfChange(node, company, everywhere.slice(0, 1))
  for (const client of everywhere) client.close()
  actions['one more user'] = await costOfUser(node)
  await node.process.end('SIGTERM')

  node = await ProbedNode.start(folder)
  actions['first scrape'] = await read('/metrics')
  const liveMb = await node.liveMb()
  actions.hints = await read('/mesh')
  actions['past export'] = await read(`/export?at=${imported}`)
  actions['search of the log'] = await read('/audit?actor=unknown')
  actions['report of changes'] = await read(`/reports/changes?since=${imported}`)
  const create = (name: string, query = '') =>
    node.send('PUT', `/environments/${name}?namespace=${largest.namespace}${query}`)
  let pullRequests = 0
  const open = () => create(`pr-${++pullRequests}`, '&inherit=true')
  while (pullRequests < 4 * sizes.environments) await open()
  actions['inheriting environment'] = await medianOf(() => node.costOf(open))
  while (pullRequests > 0)
    await node.send('DELETE', `/environments/pr-${pullRequests--}?namespace=${largest.namespace}`)
  actions['new environment'] = await node.costOf(() => create('acceptance'))
  const inLargest = company.flags.filter(({ namespace }) => namespace === largest.namespace)
  const patches = Object.fromEntries(inLargest.map(({ key }) => [key, { enabled: false }]))
  actions['all flags off'] = await node.costOf(() =>
    node.send('PATCH', `/flags?${new URLSearchParams({ ...largest })}`, patches),
  )
  actions['list of stops'] = await read(`/stops?namespace=${largest.namespace}`)
  await node.process.end('SIGKILL')
  return { liveMb, actions }
}
