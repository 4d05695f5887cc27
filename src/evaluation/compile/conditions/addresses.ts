import ipaddr from 'ipaddr.js'
import type { Json, Operator } from '../../model/model.ts'
import type { Compare, Compile } from '../compilation.ts'
import { compileParsedComparison } from './comparisons.ts'
import { mapOperands } from './operands.ts'
import { not, some } from './operators.ts'

export { ipaddr }

/** Bits before the IPv4 address in a mapped IPv6 address. */
const mappedBits = 96

/** A CIDR block. */
type Block = readonly [address: ipaddr.IPv4 | ipaddr.IPv6, prefixBits: number]

/** Operators for IP addresses. */
export const operators = {
  cidr: some(inBlock),
  notCidr: not(some(inBlock)),
} satisfies Readonly<Partial<Record<Operator, Compile>>>

/** Parses an IP address: IPv4 in four decimal parts, IPv6 in any form. IPv4 mapped to IPv6 counts as IPv4. */
export function toAddress(value: unknown): ipaddr.IPv4 | ipaddr.IPv6 | undefined {
  if (typeof value !== 'string') return undefined
  if (ipaddr.IPv4.isValidFourPartDecimal(value)) return ipaddr.IPv4.parse(value)
  return ipaddr.IPv6.isValid(value) ? ipaddr.process(value) : undefined
}

function blocks(values: readonly Json[]): Block[] {
  return mapOperands(values, toBlock, 'an IPv4 or IPv6 address or CIDR block such as 10.0.0.0/8')
}

function toBlock(value: Json): Block | undefined {
  if (typeof value !== 'string') return undefined
  const [text = '', bits, more] = value.split('/')
  const address = toAddress(text)
  if (!address || more !== undefined) return undefined
  const bitsMax = address.kind() === 'ipv4' ? 32 : 128
  if (bits === undefined) return [address, bitsMax]
  if (!/^\d{1,3}$/.test(bits)) return undefined
  // `::ffff:10.0.0.0/104` is 10.0.0.0/8. Up to 32, the number has always meant the bits of the IPv4 address.
  const isMapped = bitsMax === 32 && text.includes(':') && Number(bits) >= mappedBits
  const own = isMapped ? Number(bits) - mappedBits : Number(bits)
  return own <= bitsMax ? [address, own] : undefined
}

function inBlock(values: readonly Json[]): Compare {
  const wanted = blocks(values)
  return compileParsedComparison(
    toAddress,
    (address) => wanted.some(([network, bits]) => address.kind() === network.kind() && address.match(network, bits)),
    wanted.length,
  )
}
