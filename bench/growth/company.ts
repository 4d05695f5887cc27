import { type UsualCompany, usualSizes } from '../../test/support/usual-company.ts'
import { medians } from '../support/report.ts'
import { type Follower, followers, received, type Scope } from './clients.ts'
import type { Cost, ProbedNode } from './probed-node.ts'

/** `history` counts changes after the import, and `clients` those of each kind in the largest scope. */
export const usual = { ...usualSizes, history: 300, clients: 10 }
export type Sizes = typeof usual

/** The size at which no operation should stall evaluations. */
export const largeCompany = { flags: 10_000, segments: 5, segmentUsers: 50_000 }

/** The scope with about half of all flags. */
export const largest: Scope = { namespace: 'team-0', environment: 'production' }
const inLargest = new URLSearchParams({ ...largest })
/** Flags per import, which a node with little memory accepts too. */
const importedAtOnce = 1_000
/** The median of this many repetitions counts. */
const repetitions = 5

/** Stores the company, and returns an API key for the largest scope. */
export async function store(node: ProbedNode, { segments, flags, keys }: UsualCompany): Promise<string> {
  await node.send('POST', '/import', { segments })
  for (let at = 0; at < flags.length; at += importedAtOnce)
    await node.send('POST', '/import', { flags: flags.slice(at, at + importedAtOnce) })
  const [first] = await Promise.all(keys.map((key) => node.send('POST', '/keys', key)))
  return JSON.parse(first ?? '').secret
}

export async function writeHistory(node: ProbedNode, { change }: UsualCompany, count: number): Promise<void> {
  const numbers = Array.from({ length: count }, (_, i) => i).values()
  const write = async () => {
    for (const { method, path, body } of numbers.map((i) => change(i))) await node.send(method, path, body)
  }
  await Promise.all(Array.from({ length: 16 }, write))
}

export async function medianOf(measure: () => Promise<Cost>): Promise<Cost> {
  const costs: Cost[] = []
  for (let i = 0; i < repetitions; i++) costs.push(await measure())
  return medians(costs)
}

let changes = 0

/** Changes a flag of the largest scope that all formats can express. */
function changeFlag(node: ProbedNode, { change, flags }: UsualCompany): Promise<string> {
  const isPlain = ({ namespace, environments: { production } }: UsualCompany['flags'][number]) =>
    namespace === largest.namespace &&
    production?.rules?.length === 0 &&
    JSON.stringify(production).includes('{"variation":"off"}')
  const { method, path, body } = change(-++changes, flags.find(isPlain))
  return node.send(method, path, body)
}

/** Connects clients together, and returns them when each has its flags. */
export async function connect(node: ProbedNode, kind: keyof typeof followers, count: number, key: string) {
  const clients = Array.from({ length: count }, () => followers[kind](node, largest, key))
  // These clients load their flags with a request of their own.
  if (kind === 'typescript') await node.send('GET', `/ruleset?${inLargest}`)
  else await received(clients)
  await node.rest()
  return clients
}

/** Returns the cost of a change until these clients have it, with the bytes for one of them. */
export function costOfChange(node: ProbedNode, company: UsualCompany, clients: readonly Follower[]): Promise<Cost> {
  return medianOf(() =>
    node.costOf(async () => {
      const [messages, bytes] = [clients.map((client) => client.messages), clients[0]?.bytes ?? 0]
      await changeFlag(node, company)
      await received(clients, messages)
      return (clients[0]?.bytes ?? 0) - bytes
    }),
  )
}

/** The requests of clients that poll. */
export const polls = {
  ofrep: ['POST', `/ofrep/v1/evaluate/flags?${inLargest}`, { context: { targetingKey: 'user-1' } }],
  unleash: ['GET', `/api/client/features?${inLargest}`, undefined],
  goff: ['POST', `/v1/flag/configuration?${inLargest}`, {}],
} as const

/** Returns the cost of a poll after a change in another environment. */
export async function costOfPoll(node: ProbedNode, company: UsualCompany, kind: keyof typeof polls): Promise<Cost> {
  const [method, path, body] = polls[kind]
  const sdk = { 'unleash-client-spec': '5.2.0' }
  const first = await node.request(method, path, body, sdk)
  await first.arrayBuffer()
  const headers = { ...sdk, 'if-none-match': first.headers.get('etag') }
  return medianOf(async () => {
    const other = company.change(-++changes, company.flags[0])
    await node.send(other.method, other.path.replace(largest.environment, 'staging'), other.body)
    return node.costOf(async () => (await node.send(method, path, body, headers)).length)
  })
}

/** Returns the cost of one more user in a list, with the bytes that a TypeScript client then fetches. */
export async function costOfUser(node: ProbedNode): Promise<Cost> {
  const path = `/segments/customers-0/users?namespace=${largest.namespace}`
  const add = () => node.send('POST', path, { add: [crypto.randomUUID()] }, { prefer: 'return=minimal' })
  await add()
  return medianOf(async () => {
    const { root } = JSON.parse(await node.send('GET', `/ruleset?${inLargest}&keys=none`))
    const cost = await node.costOf(add)
    return { ...cost, bytes: (await node.send('GET', `/ruleset?${inLargest}&since=${root}`)).length }
  })
}
