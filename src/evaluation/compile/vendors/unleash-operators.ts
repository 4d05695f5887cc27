import type ipaddr from 'ipaddr.js'
import type SemVer from 'semver/classes/semver.js'
import type { Json, UnleashOperator } from '../../model/model.ts'
import { parseLooseDate } from '../../model/values/loose-date.ts'
import type { Compare, Compile } from '../compilation.ts'
import type { Pattern } from '../conditions/pattern-pool.ts'
import { requireLibrary } from '../libraries.ts'

/**
 * The Unleash operators that behave differently from ours, following client specification 6 and unleash-client 6.12.
 * They read every attribute as a string. An invalid constraint is a mismatch, not an error. `NOT_IN` is expressed by
 * negating `IN`.
 */
export const unleashOperators: Readonly<Record<UnleashOperator, Compile>> = {
  'unleash:IN': compileMembership,
  'unleash:STR_STARTS_WITH': textual((text, value) => text.startsWith(value)),
  'unleash:STR_ENDS_WITH': textual((text, value) => text.endsWith(value)),
  'unleash:STR_CONTAINS': textual((text, value) => text.includes(value)),
  'unleash:NUM_EQ': numeric((number, value) => number === value),
  'unleash:NUM_GT': numeric((number, value) => number > value),
  'unleash:NUM_GTE': numeric((number, value) => number >= value),
  'unleash:NUM_LT': numeric((number, value) => number < value),
  'unleash:NUM_LTE': numeric((number, value) => number <= value),
  'unleash:DATE_AFTER': temporal((instantMs, valueMs) => instantMs > valueMs),
  'unleash:DATE_BEFORE': temporal((instantMs, valueMs) => instantMs < valueMs),
  'unleash:SEMVER_EQ': versioned((order) => order === 0),
  'unleash:SEMVER_GT': versioned((order) => order > 0),
  'unleash:SEMVER_GTE': versioned((order) => order >= 0),
  'unleash:SEMVER_LT': versioned((order) => order < 0),
  'unleash:SEMVER_LTE': versioned((order) => order <= 0),
  'unleash:REGEX': regex,
  'unleash:IN_CIDR': inCidr,
}

const never: Compare = () => false

function toText(value: unknown): string | undefined {
  return value === undefined || value === null ? undefined : String(value)
}

/** Trims values and drops empty ones. */
export function trimValues(values: readonly Json[]): string[] {
  return values.filter((value) => Boolean(value)).map((value) => String(value).trim())
}

/** Compares values without trimming. The import trims constraints, but not overrides of variants. */
function compileMembership(values: readonly Json[]): Compare {
  const wanted = new Set(values.map(String))
  return (actual) => {
    const text = toText(actual)
    return text !== undefined && wanted.has(text)
  }
}

function textual(holds: (text: string, value: string) => boolean): Compile {
  return (values, caseInsensitive) => {
    const fold = (text: string) => (caseInsensitive ? text.toLowerCase() : text)
    const wanted = trimValues(values).map(fold)
    return (actual) => {
      const text = toText(actual)
      return text !== undefined && wanted.some((value) => holds(fold(text), value))
    }
  }
}

function numeric(holds: (number: number, value: number) => boolean): Compile {
  return ([value]) => {
    const wanted = Number(value)
    if (Number.isNaN(wanted)) return never
    return (actual) => {
      const number = Number(toText(actual))
      return !Number.isNaN(number) && holds(number, wanted)
    }
  }
}

/** Compares the time in the context, or the current time. Invalid dates never match. */
function temporal(holds: (instantMs: number, valueMs: number) => boolean): Compile {
  return ([value]) => {
    const wantedMs = parseLooseDate(value)
    return (actual, nowMs) => holds(actual ? parseLooseDate(actual) : nowMs, wantedMs)
  }
}

function versioned(holds: (order: -1 | 0 | 1) => boolean): Compile {
  return ([value]) => {
    const wanted = requireLibrary('semver').parse(typeof value === 'string' ? value : null)
    if (!wanted) return never
    return (actual) => {
      const version = parseVersion(actual)
      return version !== null && holds(version.compare(wanted))
    }
  }
}

/** A leading v is valid in the constraint, but not here. */
function parseVersion(actual: unknown): SemVer | null {
  const text = toText(actual)
  return text === undefined || text.startsWith('v') ? null : requireLibrary('semver').parse(text)
}

function regex([source]: readonly Json[], caseInsensitive: boolean): Compare {
  if (typeof source !== 'string') return never
  const pattern = compilePattern(source, caseInsensitive)
  if (!pattern) return never
  return (actual) => {
    const text = toText(actual)
    return text !== undefined && pattern.test(text)
  }
}

export function compilePattern(source: string, caseInsensitive: boolean): Pattern | undefined {
  const { patternPool } = requireLibrary('re2')
  try {
    return patternPool.compile(source, caseInsensitive)
  } catch {
    return undefined
  }
}

/** An IPv4 address mapped to IPv6 does not equal the IPv4 address. */
function inCidr(values: readonly Json[]): Compare {
  const blocks = trimValues(values)
    .map(parseBlock)
    .filter((block) => block !== undefined)
  return (actual) => {
    const address = parseBlock(toText(actual) ?? '')?.[0]
    if (!address) return false
    return blocks.some(([network, bits]) => address.kind() === network.kind() && address.match(network, bits))
  }
}

type Block = readonly [address: ipaddr.IPv4 | ipaddr.IPv6, prefixBits: number]

function parseBlock(text: string): Block | undefined {
  const [address = '', bits, more] = text.split('/')
  if (more !== undefined || (bits !== undefined && !/^\d{1,3}$/.test(bits))) return undefined
  const parsed = parseAddress(address)
  const bitsMax = parsed?.kind() === 'ipv4' ? 32 : 128
  const prefixBits = bits === undefined ? bitsMax : Number(bits)
  return parsed && prefixBits <= bitsMax ? [parsed, prefixBits] : undefined
}

function parseAddress(text: string): ipaddr.IPv4 | ipaddr.IPv6 | undefined {
  const { IPv4, IPv6 } = requireLibrary('ipaddr').ipaddr
  if (IPv4.isValidFourPartDecimal(text)) return IPv4.parse(text)
  return IPv6.isValid(text) ? IPv6.parse(text) : undefined
}
