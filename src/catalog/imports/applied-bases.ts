import type { RegisterChange } from '../../base/register.ts'
import { baseRegisterKey } from '../../base/register-keys.ts'
import { canonicalJson } from '../../evaluation/model/values/canonical-json.ts'
import type { RegisterAccess } from '../register-access.ts'

/**
 * What the last three-way apply set in one flag or segment. Each setting has two hashes: of the file's text, and of
 * the value with the defaults of that time. Hashes keep a base small, and free of user ids.
 */
export type Base = ReadonlyMap<string, readonly [written: string, applied: string]>

/** 48 bits suffice, because a hash is only compared with another version of the same setting. */
const hashDigits = 12
const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Reads bases from their registers, and collects the changes of one write. Ids come from `resourceKey`. */
export class AppliedBases {
  readonly #registers: Pick<RegisterAccess, 'collection' | 'sha256'>
  readonly #changes = new Map<string, RegisterChange>()

  constructor(registers: Pick<RegisterAccess, 'collection' | 'sha256'>) {
    this.#registers = registers
  }

  get changes(): readonly RegisterChange[] {
    return [...this.#changes.values()]
  }

  hash(value: unknown): string {
    return this.#registers.sha256(canonicalJson(value ?? null)).slice(0, hashDigits)
  }

  get(id: string): Base | undefined {
    const text = this.#read(id)
    return text === undefined ? undefined : new Map(Object.entries(JSON.parse(text).data))
  }

  set(id: string, base: Base | undefined): void {
    const text = base && canonicalJson({ schema: 1, data: Object.fromEntries(base) })
    if (text === this.#read(id)) this.#changes.delete(id)
    else this.#changes.set(id, { key: baseRegisterKey(id), value: text ? encoder.encode(text) : null })
  }

  isChanging(id: string): boolean {
    return this.#changes.has(id)
  }

  #read(id: string): string | undefined {
    const value = this.#registers.collection.get(baseRegisterKey(id))?.value
    return value ? decoder.decode(value) : undefined
  }
}
