import halfLoad from '../../bench/results/half-load.json' with { type: 'json' }
import peers from '../../bench/results/peers.json' with { type: 'json' }
import start from '../../bench/results/start.json' with { type: 'json' }
import writes from '../../bench/results/writes.json' with { type: 'json' }
import { count, figuresTable, megabytes, ms, tableOf } from './markdown.ts'

const routes = {
  get: '`GET /flags/:key/evaluate`',
  single: 'OFREP, one flag',
  native: '`POST /evaluate`',
  bulk5: 'OFREP, 5 flags',
  bulk350: 'OFREP, 350 flags',
} as const
const names = Object.keys(routes) as (keyof typeof routes)[]

/** Lists the latency of each way to evaluate at half of the node's capacity. */
export function latencyTable(): string {
  return tableOf([
    ['Request', 'Requests per second', 'p50', 'p99', 'p99 of `node:http`'],
    ...names.map((route) => {
      const { most, p50Ms, p99Ms, bareP99Ms } = halfLoad.results[route]
      return [routes[route], count(Math.round(most / 2)), ...[p50Ms, p99Ms, bareP99Ms].map((value) => ms(value))]
    }),
  ])
}

const comparedRoutes = ['single', 'bulk5', 'bulk350'] as const

function rowOf(server: string, route: (typeof comparedRoutes)[number]) {
  const row = peers.routes[route].find(({ side }) => side === server)
  if (!row) throw new Error(`bench/results/peers.json has no ${server} for ${route}.`)
  return row
}

const productNames: Readonly<Record<string, string>> = { relayproxy: 'GO Feature Flag', 'unleash-edge': 'Unleash Edge' }

function nameOf({ name, version }: (typeof peers.peers)[number]): string {
  return `${productNames[name] ?? name} ${version}`
}

/** Names the servers that the last run has compared, with their versions. */
export function comparedServers(): string {
  const all = new Intl.ListFormat('en-GB').format(peers.peers.map(nameOf))
  return peers.peers.length > 1 ? `the best of ${all}` : all
}

/** Returns a node's requests per processor second as a multiple of the best other server's, for 1, 5 and 350 flags. */
export function shareOfBest(): string[] {
  return comparedRoutes.map((route) => {
    const best = Math.min(...peers.peers.map(({ name }) => rowOf(name, route).cpuUsPerRequest))
    return timesNode(best, route)
  })
}

function timesNode(us: number, route: (typeof comparedRoutes)[number]): string {
  return String(Number((us / rowOf('a node', route).cpuUsPerRequest).toPrecision(2)))
}

/** Compares a node with other servers. One run measured all of them. */
export function peersTable(): string {
  const row = (label: string, server: string) => [
    label,
    ...comparedRoutes.map((route) => {
      const us = rowOf(server, route).cpuUsPerRequest
      return server === 'a node' ? `${us} us` : `${us} us (${timesNode(us, route)}x)`
    }),
  ]
  return tableOf([
    ['CPU time per request', ...comparedRoutes.map((route) => routes[route])],
    row('Flags', 'a node'),
    ...peers.peers.map((peer) => row(nameOf(peer), peer.name)),
    row('`node:net`, static response', 'bare node:net'),
    row('nginx, static response', 'nginx with a file'),
  ])
}

/** Lists the other figures of a single node. */
export function nodeTable(): string {
  const perSecond = ({ requestsPerSecond }: typeof writes.alone) => count(Math.round(requestsPerSecond))
  return figuresTable([
    ['Writes per second, pinned to one core', perSecond(writes.alone), 'writes'],
    ['Writes per second under full evaluation load', perSecond(writes.duringEvaluation), 'writes'],
    ['Startup time with 1,000 flags', ms(start.bundle.readyMs), 'start'],
    ['Startup CPU time', ms(start.bundle.cpuMs), 'start'],
    ['Memory (RSS) after startup', megabytes(start.bundle.rssMb), 'start'],
    ['Median memory while 64 connections fetch 350 flags', megabytes(start.loadedRssMb.p50), 'start'],
    ['Peak memory under this load', megabytes(start.loadedRssMb.max), 'start'],
  ])
}
