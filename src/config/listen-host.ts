import { isIP } from 'node:net'
import { isLoopback } from '../mesh/transport/address.ts'
import type { Keyring } from '../mesh/transport/keyring.ts'
import { UsageError } from './option-parser.ts'

interface Exposure {
  readonly host: string
  /** Empty: the mesh is not encrypted. */
  readonly meshKeyring: Keyring
  /** undefined: the node is open. */
  readonly adminKey: string | undefined
}

/** Returns the address to bind. The wildcard address includes IPv6 if peers use it, as in an IPv6 cluster. */
export function listenHost(host: string, advertise: string | null): string {
  return host === '0.0.0.0' && advertise?.includes(':') ? '::' : host
}

/**
 * Returns a warning if peers would use an address family on which the node does not listen. A proxy can translate
 * between the families.
 */
export function unreachableFamily({
  host,
  advertise,
}: {
  readonly host: string
  readonly advertise: string | null
}): string | undefined {
  if (advertise === null || host === '::') return undefined
  const own = isIP(host)
  const peers = isIP(advertise)
  if (own === 0 || peers === 0 || own === peers) return undefined
  return `--advertise ${advertise} is IPv${peers}, but --host ${host} accepts only IPv${own}.`
}

/** Throws if other machines can reach a node without keys, because they could change every flag. */
export function rejectExposure({ host, meshKeyring, adminKey }: Exposure): void {
  if (isLoopback(host)) return
  const missing = [
    ...(meshKeyring.length === 0 || meshKeyring.includes(null)
      ? ['--mesh-key (create one with: flags-mesh keygen mesh)']
      : []),
    ...(adminKey === undefined ? ['--admin-key (create one with: flags-mesh keygen api)'] : []),
  ]
  if (missing.length === 0) return
  throw new UsageError(
    `--host ${host} lets other machines reach this node: give it ${missing.join(' and ')}, or --insecure to run without keys.`,
  )
}
