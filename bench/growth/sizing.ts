import { usualCompany } from '../../test/support/usual-company.ts'
import { SmallMachine } from '../support/small-machine.ts'
import { type Follower, followers } from './clients.ts'
import { connect, costOfChange, polls, store } from './company.ts'
import { ProbedNode } from './probed-node.ts'

/** A row of the table for sizing. `clients` counts the streams of each kind. */
export interface Machine {
  readonly flags: number
  readonly clients: number
  readonly memoryMb: number
  readonly cores: number
  /** True if there are no SDKs of other servers, only the clients of Flags and of OFREP. */
  readonly isNative?: true
}

export interface Sized extends Machine {
  /** `flags_ruleset_bytes`. */
  readonly storedMb: number
  /** With all clients. */
  readonly liveMb: number
  readonly peakMb: number
  /** Processor time of a change until all clients have it. */
  readonly changeMs: number
  /** The number of flags at which the node rejects more, and how. */
  readonly full: { readonly flags: number; readonly status: number; readonly tookMs: number; readonly detail: string }
}

/** Flags per import that fills the node. */
const addedAtOnce = 200

/**
 * Serves a company under the limits of a machine, and then adds flags until the node rejects them. The full
 * node must start again. Needs root.
 */
export async function measureSizing(folder: string, machine: Machine): Promise<Sized> {
  const company = usualCompany({ flags: machine.flags })
  const unlimited = await ProbedNode.start(folder)
  const key = await store(unlimited, company)
  await unlimited.process.end('SIGTERM')

  const small = new SmallMachine(machine)
  let node: ProbedNode | undefined
  try {
    node = await ProbedNode.start(folder, { servesFlagd: !machine.isNative, within: small.within })
    const storedBytes = Number(/^flags_ruleset_bytes (\d+)/m.exec(await node.send('GET', '/metrics'))?.[1])
    const clients: Follower[] = []
    const kinds = machine.isNative ? ['typescript' as const] : (Object.keys(followers) as (keyof typeof followers)[])
    for (const kind of kinds) clients.push(...(await connect(node, kind, machine.clients, key)))
    for (const [method, path, body] of machine.isNative ? [polls.ofrep] : Object.values(polls))
      await node.send(method, path, body, { 'unleash-client-spec': '5.2.0' })
    const { cpuMs: changeMs } = await costOfChange(node, company, clients)
    const [peakMb, liveMb] = [node.peakMb(), await node.liveMb()]
    for (const client of clients) client.close()
    const full = await fill(node, company.flags)
    await node.send('GET', '/metrics')
    await node.process.end('SIGKILL')
    node = await ProbedNode.start(folder, { within: small.within })
    await node.send('GET', '/metrics')
    return { ...machine, storedMb: Math.round(storedBytes / 1e6), liveMb, peakMb, changeMs, full }
  } finally {
    await node?.process.end('SIGKILL')
    small.remove()
  }
}

async function fill(node: ProbedNode, stored: readonly { readonly key: string }[]): Promise<Sized['full']> {
  for (let flags = stored.length; ; flags += addedAtOnce) {
    const more = stored.slice(0, addedAtOnce).map((flag) => ({ ...flag, key: `${flag.key}-${flags}` }))
    const startedMs = performance.now()
    const response = await node.request('POST', '/import', { flags: more })
    const { detail } = (await response.json()) as { readonly detail: string }
    if (!response.ok)
      return { flags, status: response.status, tookMs: Math.round(performance.now() - startedMs), detail }
  }
}
