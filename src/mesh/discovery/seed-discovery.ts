import { lookup } from 'node:dns/promises'
import { type Random, randomFraction } from '../../base/random.ts'
import type { Address } from '../../replica/ports.ts'
import type { SeedState } from '../diagnosis/hints.ts'
import { type Endpoint, formatAddress, isLoopback, outwardInterfaces, parseAddress } from '../transport/address.ts'
import { cookieBit } from '../transport/address-proof.ts'
import type { MeshLogger } from '../transport/logger.ts'
import { Backoff } from './backoff.ts'

export interface SeedOptions {
  readonly seeds: readonly Endpoint[]
  /** Address family of this node's socket. */
  readonly family: 4 | 6
  readonly random: Random
  readonly logger: MeshLogger
  readonly self: () => Address
  /** True for live members other than this node. */
  readonly isLive: (address: Address) => boolean
  readonly join: (addresses: readonly Address[]) => void
  /** Sends a probe. The member that receives it returns its number. */
  readonly ping: (to: Address, seq: number) => void
  /** Replaces the lookup of names in tests. */
  readonly resolve?: (host: string, family: 4 | 6) => Promise<readonly { readonly address: string }[]>
}

interface Seed {
  readonly endpoint: Endpoint
  /** The addresses of the last successful lookup. */
  addresses: readonly Address[] | undefined
  /** Monotonic time of the next lookup, if a live member has one of the addresses. */
  refreshMs: number
  /** The same without one. Infinite during a lookup. */
  searchMs: number
}

interface Probe {
  /** Random, so that only a node that receives the probe can answer. */
  readonly seq: number
  /** The node that answered last. */
  by?: Address
}

/** Seed names are resolved again this often, because they can move to other machines. */
const refreshEveryMs = 60_000
/**
 * The shorter interval while no seed is a live member. Containers start together, and DNS keeps returning their old
 * addresses until its cache expires.
 */
const searchEveryMs = 2_000
const tickMs = 250
/** Maximum addresses of all names. */
const addressesMax = 1_000
/** Addresses contacted per tick. */
const joinsMax = 8

/**
 * Contacts the addresses of all seeds until they are members, and again when they disappear. An address can belong to a
 * service that forwards to any member, so a numbered probe shows who answers there.
 */
export class SeedDiscovery {
  readonly #options: SeedOptions
  readonly #seeds: readonly Seed[]
  readonly #backoff: Backoff
  readonly #probes = new Map<Address, Probe>()
  readonly #timer: NodeJS.Timeout

  constructor(options: SeedOptions) {
    this.#options = options
    this.#backoff = new Backoff({ firstMs: 250, lastMs: 10_000, random: options.random })
    this.#seeds = options.seeds.map((endpoint) => ({ endpoint, addresses: undefined, refreshMs: 0, searchMs: 0 }))
    this.#timer = setInterval(() => this.#tick(), tickMs)
    this.#tick()
  }

  /** Returns the result for each configured seed. The address of this node counts as answered. */
  states(): readonly SeedState[] {
    return this.#seeds.map(({ endpoint, addresses }) => {
      const isMet = addresses?.some((address) => address === this.#options.self() || this.#isLive(address))
      const state = addresses === undefined ? 'unresolved' : isMet ? 'met' : 'unanswered'
      return { seed: formatAddress(endpoint), state }
    })
  }

  /** A name often lists this node together with its peers, as a headless Service does, so each address counts. */
  hasSilentAddress(): boolean {
    const hasAnswered = (address: Address) => this.#isLive(address) || isOwnAlias(this.#options.self(), address)
    return !this.#seeds.every(({ addresses }) => addresses?.every(hasAnswered))
  }

  /** A node has answered a probe with this number. */
  onAnswer(from: Address, seq: number): void {
    if (seq < cookieBit) return
    for (const probe of this.#probes.values()) if (probe.seq === seq) probe.by = from
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  #isLive(address: Address): boolean {
    const { isLive } = this.#options
    return isLive(address) || isLive(this.#probes.get(address)?.by ?? address)
  }

  #tick(): void {
    const nowMs = performance.now()
    for (const seed of this.#seeds) {
      const isFound = seed.addresses?.some((address) => this.#isLive(address)) ?? false
      if (nowMs >= (isFound ? seed.refreshMs : seed.searchMs)) void this.#resolve(seed)
    }
    this.#contact(nowMs)
  }

  #contact(nowMs: number): void {
    const { self, join, ping, random } = this.#options
    const found = this.#seeds.flatMap(({ addresses = [] }) => addresses).slice(0, addressesMax)
    const missing = found.filter((address) => address !== self() && !this.#isLive(address))
    const due = this.#backoff.due(nowMs, missing, joinsMax)
    join(due)
    for (const address of due) {
      if (this.#probes.size >= addressesMax) this.#probes.clear()
      const probe = this.#probes.getOrInsertComputed(address, () => ({
        seq: cookieBit + Math.floor(randomFraction(random) * cookieBit),
      }))
      ping(address, probe.seq)
    }
  }

  async #resolve(seed: Seed): Promise<void> {
    const { family, logger, resolve = lookupAll } = this.#options
    const { host, port } = seed.endpoint
    seed.refreshMs = seed.searchMs = Number.POSITIVE_INFINITY
    try {
      const found = await resolve(host, family)
      seed.addresses = found.map(({ address }) => formatAddress({ host: address, port }))
    } catch (error) {
      // Earlier addresses stay valid.
      logger.debug({ seed: host, error: String(error) }, 'failed to resolve a seed')
    }
    const nowMs = performance.now()
    seed.refreshMs = nowMs + refreshEveryMs
    seed.searchMs = nowMs + searchEveryMs
    this.#contact(nowMs)
  }
}

/** Seed lists usually include the node itself, and Debian resolves a machine's own name to 127.0.1.1. */
function isOwnAlias(self: Address, address: Address): boolean {
  if (address === self) return true
  const [own, other] = [parseAddress(self), parseAddress(address)]
  if (!own || own.port !== other?.port) return false
  if (isLoopback(other.host)) return !isLoopback(own.host)
  return outwardInterfaces().some(({ address: host }) => host === other.host)
}

function lookupAll(host: string, family: 4 | 6): Promise<readonly { readonly address: string }[]> {
  return lookup(host, { all: true, family })
}
