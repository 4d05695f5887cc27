import ipaddr from 'ipaddr.js'

/** Returns an IPv4 address, or the /64 prefix of an IPv6 address, which usually belongs to one customer. */
export function networkOf(address: string): string {
  if (!ipaddr.IPv6.isValid(address)) return address
  const parsed = ipaddr.process(address)
  return parsed instanceof ipaddr.IPv6 ? `${new ipaddr.IPv6(parsed.parts.fill(0, 4))}/64` : parsed.toString()
}
