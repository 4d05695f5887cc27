import { createSocket } from 'node:dgram'
import { isIP, isIPv4, isIPv6 } from 'node:net'
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { memoize } from '../../base/cache/memoize.ts'
import type { Address } from '../../replica/ports.ts'

/** Host and port of an address. The host has no brackets. */
export interface Endpoint {
  readonly host: string
  /** 1 to 65,535. */
  readonly port: number
}

/** Characters of an address: a name of 253, brackets, a colon and five digits. */
const addressCharactersMax = 260

const pattern = /^(?:([a-z0-9](?:[a-z0-9._-]{0,251}[a-z0-9])?)|\[([0-9a-f:.]{2,45})\]):([1-9][0-9]{0,4})$/i

/** Cached addresses. Each datagram contains one, and a mesh has few. */
const rememberedMax = 1_000
const rememberedParts = memoize(rememberedMax, splitAddress)

/** Parses `host:port` or `[v6]:port`. Returns null for anything else. */
export function parseAddress(address: string): Endpoint | null {
  return address.length > addressCharactersMax ? null : rememberedParts(address)
}

function splitAddress(address: string): Endpoint | null {
  const match = pattern.exec(address)
  if (match === null) return null
  const host = match[1] ?? match[2] ?? ''
  const port = Number(match[3])
  if (port > 65_535 || (match[2] !== undefined && !isIPv6(host))) return null
  return { host, port }
}

/** Returns `host:port`, with brackets around an IPv6 host. */
export function formatAddress(endpoint: Endpoint): Address {
  // Host names cannot contain a colon.
  return endpoint.host.includes(':') ? `[${endpoint.host}]:${endpoint.port}` : `${endpoint.host}:${endpoint.port}`
}

/** Unassigned addresses (RFC 5737, RFC 3849) to find the default route. Nothing is sent there. */
const nowhere = { udp4: '192.0.2.1', udp6: '2001:db8::1' } as const

/** The addresses of a node. */
export interface Hosts {
  /** The address to bind. `0.0.0.0` and `::` bind all. */
  readonly host: string
  /** The configured host for peers, or null. */
  readonly advertise: string | null
}

/** How often to check the interfaces and the routing table for a new address. */
const checkMs = 2_000

/** Returns the host that peers use. Without a network, only programs on this machine can reach the result. */
export async function advertisedHost({ host, advertise }: Hosts): Promise<string> {
  if (advertise !== null) return advertise
  if (!isWildcard(host)) return host
  return (await externalAddress(host)) ?? (host === '::' ? '::1' : '127.0.0.1')
}

/**
 * Calls back when a node that listens on all addresses must advertise another one, because its machine has changed
 * networks. The current address stays while it exists and peers answer: a VPN only adds another one.
 */
export function watchAddress(
  { host, advertise }: Hosts,
  deps: { readonly current: () => string; readonly isAlone: () => boolean; readonly onMove: (host: string) => void },
): () => void {
  if (advertise !== null || !isWildcard(host)) return () => {}
  const check = async () => {
    const address = await externalAddress(host)
    const current = deps.current()
    const isGone = !outwardInterfaces().some((info) => info.address === current)
    if (address !== null && address !== current && (isGone || deps.isAlone())) deps.onMove(address)
  }
  const timer = setInterval(() => void check(), checkMs).unref()
  return () => clearInterval(timer)
}

/** True if a node has no address that peers could use. */
export function isOffline({ host, advertise }: Hosts): boolean {
  return advertise === null && isWildcard(host) && outwardInterfaces().length === 0
}

export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::'
}

/**
 * Returns the address of the default route, because a container bridge can come first, otherwise the first external
 * address, otherwise null.
 */
async function externalAddress(host: string): Promise<string | null> {
  const routed = await addressOfDefaultRoute(host === '::' ? 'udp6' : 'udp4')
  const family = host === '::' ? 'IPv6' : 'IPv4'
  return routed ?? outwardInterfaces().find((info) => info.family === family)?.address ?? null
}

/** Returns the source address for external packets, or null without a route. */
async function addressOfDefaultRoute(type: 'udp4' | 'udp6'): Promise<string | null> {
  const socket = createSocket(type)
  try {
    // Connecting a datagram socket reads the routing table and sends nothing.
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject)
      socket.connect(9, nowhere[type], resolve)
    })
    const { address } = socket.address()
    return outwardInterfaces().some((info) => info.address === address) ? address : null
  } catch {
    return null
  } finally {
    socket.close()
  }
}

/** Returns the IPv4 addresses of the interfaces for announcements. Empty for an IPv6 host. */
export function multicastInterfaces(host: string): readonly string[] {
  if (host === '0.0.0.0') return outwardInterfaces().flatMap((info) => (info.family === 'IPv4' ? [info.address] : []))
  if (isIPv4(host)) return [host]
  return host === 'localhost' ? ['127.0.0.1'] : []
}

/** True for an address that needs no lookup. */
export function isLiteral(host: string): boolean {
  return isIP(host) !== 0
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'))
}

/** Returns the addresses of this machine in networks. */
export function outwardInterfaces(): readonly NetworkInterfaceInfo[] {
  const all = Object.values(networkInterfaces()).flatMap((infos) => infos ?? [])
  return all.filter((info) => !info.internal && !info.address.startsWith('fe80:'))
}
