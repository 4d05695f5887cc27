import ipaddr from 'ipaddr.js'

/** Matches an IPv6 address that has no zeros to omit, as most visitors' do. Parsing one would take microseconds. */
export const fullIPv6 = /^((?:[1-9a-f][\da-f]{0,3}:){4})(?:[1-9a-f][\da-f]{0,3}:){3}[1-9a-f][\da-f]{0,3}$/

/** Returns an IPv4 address, or the /64 prefix of an IPv6 address, which usually belongs to one customer. */
export function toNetwork(address: string): string {
  const [, prefix] = fullIPv6.exec(address) ?? []
  if (prefix) return `${prefix}:/64`
  if (!ipaddr.IPv6.isValid(address)) return address
  const parsed = ipaddr.process(address)
  return parsed instanceof ipaddr.IPv6 ? `${new ipaddr.IPv6(parsed.parts.fill(0, 4))}/64` : parsed.toString()
}
