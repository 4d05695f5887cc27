import { memoize } from '../../base/cache/memoize.ts'
import { environmentsMax } from '../../base/limits.ts'
import { recentDeletionMs, stampToWallMs } from '../../base/register.ts'
import type { FlagPart } from '../../base/register-keys.ts'
import { defaultEnvironment } from '../model/effective-settings.ts'
import type { Targeting } from '../model/model.ts'
import { definitionRegisterSchema, switchRegisterSchema, targetingRegisterSchema } from '../model/schema.ts'
import { AssembledFlag, collectStamps, type DefinitionData, listParts, type SwitchData } from './assemble-flag.ts'
import type { Generation } from './registers.ts'
import { type FlagStop, noStops, type StoredStop } from './stops.ts'
import { RegisterReader, StoredRegister } from './stored-register.ts'
import type { RegisterValue } from './versions.ts'

type Switches = ReadonlyMap<string, StoredRegister<SwitchData>>
type Targetings = ReadonlyMap<string, StoredRegister<Targeting>>

interface Registers {
  readonly definition: StoredRegister<DefinitionData> | undefined
  readonly switches: Switches
  readonly targetings: Targetings
  /** They belong to the key, so they outlive a deletion. */
  readonly stops: readonly StoredStop[]
  /** The size of all values, without stops. */
  readonly bytes: number
}

const switchReader = new RegisterReader<SwitchData>(switchRegisterSchema)
const targetingReader = new RegisterReader<Targeting>(targetingRegisterSchema)

const nothing: Registers = { definition: undefined, switches: new Map(), targetings: new Map(), stops: [], bytes: 0 }

/** The registers of one flag, and the flag that they form. `Generation` in `registers.ts` has the rules. Immutable. */
export class StoredFlag {
  readonly #namespace: string
  readonly #key: string
  readonly #registers: Registers
  readonly #startingOff: readonly string[]
  #assembled: AssembledFlag | undefined | null = null

  constructor(namespace: string, key: string, registers = nothing, startingOff: readonly string[] = []) {
    this.#namespace = namespace
    this.#key = key
    this.#registers = registers
    this.#startingOff = startingOff
  }

  /** Returns a copy that is disabled in these environments, unless it has settings there. */
  startingOff(environments: readonly string[]): StoredFlag {
    if (environments === this.#startingOff) return this
    return new StoredFlag(this.#namespace, this.#key, this.#registers, environments)
  }

  /** True if the flag is the same whether or not it starts off in the environment. */
  hasOwnSwitch(environment: string): boolean {
    return this.#registers.switches.has(environment) && this.assembled?.hasOwnSwitch(environment) === true
  }

  /** Returns a copy with a new register value. A stamp of '' removes the register completely. */
  with(part: FlagPart, environment: string, register: RegisterValue): StoredFlag {
    const registers = this.#registersWith(part, environment, register)
    return new StoredFlag(this.#namespace, this.#key, registers, this.#startingOff)
  }

  /** Returns a copy with this stop, or without it for undefined. */
  withStop(id: string, stop: StoredStop | undefined): StoredFlag {
    const others = this.#registers.stops.filter((other) => other.id !== id)
    const stops = stop ? [...others, stop].sort((a, b) => (a.stamp + a.id < b.stamp + b.id ? -1 : 1)) : others
    return new StoredFlag(this.#namespace, this.#key, { ...this.#registers, stops }, this.#startingOff)
  }

  /** Oldest first. All stops of a deleted flag apply to the next one with its key. */
  get stops(): readonly FlagStop[] {
    const { stops } = this.#registers
    if (stops.length === 0) return noStops
    return this.assembled?.stops ?? stops.map((stop) => ({ ...stop, isOverruled: false, exempt: stop.except }))
  }

  #registersWith(part: FlagPart, environment: string, register: RegisterValue): Registers {
    const { stamp, value } = register
    const { definition, switches, targetings } = this.#registers
    const replaced = { definition, switch: switches.get(environment), targeting: targetings.get(environment) }[part]
    const bytes = this.bytes - (replaced?.bytes ?? 0) + (value?.length ?? 0)
    const kept = { ...this.#registers, bytes }
    if (part === 'switch') {
      return { ...kept, switches: changed(switches, environment, register, switchReader) }
    }
    if (part === 'targeting') {
      return { ...kept, targetings: changed(targetings, environment, register, targetingReader) }
    }
    const after = stamp === '' ? undefined : new StoredRegister(register, definitionRegisterSchema, definition)
    return { ...kept, definition: after }
  }

  /** The stored size of the registers. */
  get bytes(): number {
    return this.#registers.bytes
  }

  /** Returns undefined if the flag does not exist. */
  get assembled(): AssembledFlag | undefined {
    if (this.#assembled === null) this.#assembled = this.#assemble()
    return this.#assembled
  }

  /** True if no register remains, not even a tombstone. */
  isEmpty(): boolean {
    const { definition, switches, targetings, stops } = this.#registers
    return !definition && switches.size + targetings.size + stops.length === 0
  }

  /** Returns the generation for a write. A creation starts one after all known ones. */
  generation(): Generation {
    if (this.assembled) return this.assembled.generation
    const [definition, onOff, targeting] = this.#essential()
    return {
      birth: '',
      ended: [definition, onOff, targeting].reduce((newest, register) => later(newest, register?.stamp ?? ''), ''),
      parts: {},
      gone: collectStamps(listParts(this.#registers)),
    }
  }

  #essential() {
    const { definition, switches, targetings } = this.#registers
    return [definition, switches.get(defaultEnvironment), targetings.get(defaultEnvironment)] as const
  }

  #assemble(): AssembledFlag | undefined {
    const [definition, onOff, targeting] = this.#essential()
    if (!definition?.live || !onOff?.live || !targeting?.live) return undefined
    const { switches, targetings, stops } = this.#registers
    const registers = [definition, ...switches.values(), ...targetings.values()]
    const ended = registers.reduce((newest, register) => later(newest, register.ended), '')
    const all = { namespace: this.#namespace, key: this.#key, definition, switches, targetings, stops }
    return new AssembledFlag(all, ended, this.#startingOff)
  }
}

/** Each key of a register has its own copy of the name of its environment. */
const sharedName = memoize(environmentsMax, (name) => name)

function changed<Data>(
  registers: ReadonlyMap<string, StoredRegister<Data>>,
  environment: string,
  register: RegisterValue,
  reader: RegisterReader<Data>,
): ReadonlyMap<string, StoredRegister<Data>> {
  const after = new Map(registers)
  if (register.stamp === '') after.delete(environment)
  else after.set(sharedName(environment), reader.read(register, registers.get(environment)))
  dropOldTombstones(after)
  return after
}

/**
 * Each closed pull request can leave a tombstone, and each log entry of the flag lists them. Those long before the last
 * write have no effect on the flag. The result depends on no clock and on no order, so all nodes have the same.
 */
function dropOldTombstones(registers: Map<string, StoredRegister<unknown>>): void {
  let newest = ''
  for (const { stamp } of registers.values()) newest = later(newest, stamp)
  for (const [environment, { live, stamp }] of registers) {
    if (live || environment === defaultEnvironment) continue
    if (stampToWallMs(stamp) < stampToWallMs(newest) - recentDeletionMs) registers.delete(environment)
  }
}

function later(a: string, b: string): string {
  return a > b ? a : b
}
