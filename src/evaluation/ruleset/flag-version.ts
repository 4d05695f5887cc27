import { murmur32Joined } from '../../base/hashing/hash.ts'
import { stampToWallMs } from '../../base/register.ts'
import { joinFlat } from '../../base/text/join-flat.ts'
import { defaultEnvironment } from '../model/effective-settings.ts'

/** Stamps of the registers of one flag, by `partName`, such as `switch|default`. */
export type PartStamps = Readonly<Record<string, string>>

/** Constants, because V8 would hash and compare a new string at each use as a key. */
const defaultParts = { switch: `switch|${defaultEnvironment}`, targeting: `targeting|${defaultEnvironment}` } as const

/** Returns the `partName` of the settings of an environment. */
export function settingsPart(part: keyof typeof defaultParts, environment: string): string {
  return environment === defaultEnvironment ? defaultParts[part] : `${part}|${environment}`
}

/** The information about a register that versions need. */
interface Written {
  readonly stamp: string
  /** Digest of the other registers of the flag after the write. See `digestStamps`. Version 0.1.0 does not store it. */
  readonly others: string | undefined
}

/**
 * Returns a text that identifies the content of a flag. If the flag equals the result of its newest write, this is the
 * stamp of that write. After concurrent writes, the flag also has parts that the newest author had not seen, and a
 * suffix identifies them. The suffix increases with each part that a merge replaces, because clients of version 0.1.0
 * ignore changes with a lower version.
 *
 * `parts` are the current registers, by name. The newest write need not be among them, because it can be a deletion.
 */
export function computeVersion(newest: string, parts: readonly (readonly [name: string, register: Written])[]): string {
  const [, author] = parts.find(([, { stamp }]) => stamp === newest) ?? []
  // Writes of version 0.1.0 do not state what their author had seen.
  if (author ? author.others === undefined : parts.every(([, { others }]) => others === undefined)) return newest
  const stamps = parts.map(([name, { stamp }]) => [name, stamp === newest ? '' : stamp] as const)
  const digest = digestStamps(stamps)
  if (digest === author?.others) return newest
  const writtenMs = stamps.reduce((sum, [, stamp]) => sum + stampToWallMs(stamp), 0)
  return newest + writtenMs.toString(16).padStart(13, '0') + digest
}

/** True for the parts that every flag has. */
export function isDefaultPart(name: string): boolean {
  return name === 'definition' || name.endsWith('|default')
}

/**
 * Identifies the parts of a flag with 16 hex digits, regardless of their order. The stamp of a part of the newest write
 * is ''; default parts with that stamp do not count. Returns '' if nothing remains.
 */
export function digestStamps(stamps: Iterable<readonly [name: string, stamp: string]>): string {
  let high = 0
  let low = 0
  for (const [name, stamp] of stamps) {
    if (stamp === '' && isDefaultPart(name)) continue
    high ^= murmur32Joined(stamp, name, 1)
    low ^= murmur32Joined(stamp, name, 2)
  }
  return high === 0 && low === 0 ? '' : joinFlat(hex(high), hex(low))
}

/** A digest of a set of names and their versions. It does not depend on the order of changes. */
export class VersionDigest {
  #high: number
  #low: number

  constructor(from?: VersionDigest) {
    this.#high = from ? from.#high : 0
    this.#low = from ? from.#low : 0
  }

  /** Undefined is the version of a name that is not in the set. */
  replace(name: string, before: string | undefined, after: string | undefined): void {
    if (before === after) return
    for (const version of [before, after]) {
      if (version === undefined) continue
      this.#high ^= murmur32Joined(version, name, 1)
      this.#low ^= murmur32Joined(version, name, 2)
    }
  }

  get text(): string {
    return hex(this.#high) + hex(this.#low)
  }
}

function hex(hash: number): string {
  return (hash >>> 0).toString(16).padStart(8, '0')
}
