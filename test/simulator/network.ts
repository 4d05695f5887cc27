import { bulkFrameBytesMax, packetBytesMax } from '../../src/base/limits.ts'
import { type Random, randomFraction } from '../../src/base/random.ts'
import type { Address } from '../../src/replica/ports.ts'
import type { EventQueue } from './event-queue.ts'

/** The faults of the network. Rates are from 0 to 1. */
export interface NetworkFaults {
  /** The latency varies by this fraction in both directions. */
  jitter: number
  lossRate: number
  repeatRate: number
  /** The fraction of packets with a delay of up to `delayMsMax`, so that others overtake them. */
  delayRate: number
  delayMsMax: number
  /** The fraction of packets with a flipped bit. */
  corruptRate: number
  /** The fraction of bulk frames that are lost with their connection. */
  bulkBreakRate: number
  /** Bandwidth of each link for bulk frames. 0 is unlimited. */
  bulkBytesPerMs: number
}

export interface Receiver {
  onPacket(from: Address, packet: Uint8Array): void
  onBulk(from: Address, frame: Uint8Array): void
}

/** The average latency between two nodes in milliseconds. */
export type HopMs = number | ((from: Address, to: Address) => number)

/** Statistics of the traffic, so that tests can confirm that a fault occurred. */
export interface NetworkCounters {
  packets: number
  packetBytes: number
  lost: number
  repeated: number
  delayed: number
  corrupted: number
  cut: number
  frames: number
  frameBytes: number
  framesBroken: number
  versioned: number
}

/**
 * A network of real bytes. It loses, repeats, delays, reorders and blocks traffic, also in one direction, and enforces
 * size limits.
 */
export class SimNetwork {
  readonly faults: NetworkFaults = {
    jitter: 0.5,
    lossRate: 0,
    repeatRate: 0,
    delayRate: 0,
    delayMsMax: 0,
    corruptRate: 0,
    bulkBreakRate: 0,
    bulkBytesPerMs: 0,
  }
  readonly counters: NetworkCounters = {
    packets: 0,
    packetBytes: 0,
    lost: 0,
    repeated: 0,
    delayed: 0,
    corrupted: 0,
    cut: 0,
    frames: 0,
    frameBytes: 0,
    framesBroken: 0,
    versioned: 0,
  }
  /** Nodes with another protocol version. Messages between versions have the sender's version in their third byte. */
  readonly versions = new Map<Address, number>()
  /** Nodes that receive datagrams, but no bulk frames. */
  readonly withoutBulk = new Set<Address>()
  readonly #queue: EventQueue
  readonly #random: Random
  readonly #hopMs: (from: Address, to: Address) => number
  readonly #receivers = new Map<Address, Receiver>()
  readonly #cuts = new Set<string>()
  /** The arrival time of the last bulk frame of each link. The next one does not overtake it. */
  readonly #bulkAtMs = new Map<string, number>()
  /** The time until which each link sends bulk frames. */
  readonly #busyUntilMs = new Map<string, number>()

  constructor(queue: EventQueue, random: Random, hopMs: HopMs) {
    this.#queue = queue
    this.#random = random
    this.#hopMs = typeof hopMs === 'number' ? () => hopMs : hopMs
  }

  attach(address: Address, receiver: Receiver): void {
    this.#receivers.set(address, receiver)
  }

  detach(address: Address): void {
    this.#receivers.delete(address)
  }

  /** Blocks all traffic from `from` to `to`. The other direction keeps working. */
  cut(from: Address, to: Address): void {
    this.#cuts.add(link(from, to))
  }

  mend(from: Address, to: Address): void {
    this.#cuts.delete(link(from, to))
  }

  mendAll(): void {
    this.#cuts.clear()
  }

  isCut(from: Address, to: Address): boolean {
    return this.#cuts.size > 0 && this.#cuts.has(link(from, to))
  }

  sendPacket(from: Address, to: Address, packet: Uint8Array): void {
    if (packet.length > packetBytesMax) throw new Error(`A packet of ${packet.length} bytes does not fit the network.`)
    this.counters.packets++
    this.counters.packetBytes += packet.length
    if (this.isCut(from, to)) {
      this.counters.cut++
      return
    }
    if (this.#happens(this.faults.lossRate)) {
      this.counters.lost++
      return
    }
    this.#carry(from, to, packet)
    if (this.#happens(this.faults.repeatRate)) {
      this.counters.repeated++
      this.#carry(from, to, packet)
    }
  }

  sendBulk(from: Address, to: Address, frame: Uint8Array, isUrgent: boolean): void {
    if (frame.length > bulkFrameBytesMax) throw new Error(`A frame of ${frame.length} bytes does not fit the channel.`)
    this.counters.frames++
    this.counters.frameBytes += frame.length
    if (this.isCut(from, to) || this.withoutBulk.has(to) || this.#happens(this.faults.bulkBreakRate)) {
      this.counters.framesBroken++
      return
    }
    const name = link(from, to)
    const { nowMs } = this.#queue
    const sendingMs = this.faults.bulkBytesPerMs > 0 ? frame.length / this.faults.bulkBytesPerMs : 0
    const sentMs = Math.max(nowMs, this.#busyUntilMs.get(name) ?? 0) + sendingMs
    this.#busyUntilMs.set(name, sentMs)
    const travelMs = 2 * this.#delayMs(from, to)
    // Urgent frames share the link with the others.
    const atMs = isUrgent
      ? nowMs + 2 * sendingMs + travelMs
      : Math.max(sentMs + travelMs, this.#bulkAtMs.get(name) ?? 0)
    if (!isUrgent) this.#bulkAtMs.set(name, atMs)
    const copy = this.#versioned(from, to, frame)
    this.#queue.after(atMs - this.#queue.nowMs, () => this.#receivers.get(to)?.onBulk(from, copy))
  }

  isSending(from: Address, to: Address): boolean {
    return (this.#busyUntilMs.get(link(from, to)) ?? 0) > this.#queue.nowMs
  }

  #carry(from: Address, to: Address, packet: Uint8Array): void {
    const copy = this.#versioned(from, to, packet)
    if (this.#happens(this.faults.corruptRate)) {
      this.counters.corrupted++
      const at = Math.floor(randomFraction(this.#random) * copy.length)
      copy[at] = (copy[at] as number) ^ (1 << Math.floor(randomFraction(this.#random) * 8))
    }
    this.#queue.after(this.#delayMs(from, to), () => this.#receivers.get(to)?.onPacket(from, copy))
  }

  #versioned(from: Address, to: Address, bytes: Uint8Array): Uint8Array {
    const copy = bytes.slice()
    if (this.versions.size === 0) return copy
    const version = this.versions.get(from)
    if (version !== this.versions.get(to)) {
      this.counters.versioned++
      copy[2] = version ?? 3
    }
    return copy
  }

  #delayMs(from: Address, to: Address): number {
    const usualMs = this.#hopMs(from, to) * (1 + this.faults.jitter * (2 * randomFraction(this.#random) - 1))
    if (!this.#happens(this.faults.delayRate)) return usualMs
    this.counters.delayed++
    return usualMs + randomFraction(this.#random) * this.faults.delayMsMax
  }

  #happens(rate: number): boolean {
    return rate > 0 && randomFraction(this.#random) < rate
  }
}

function link(from: Address, to: Address): string {
  return `${from}>${to}`
}
