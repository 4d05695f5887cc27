import type { z } from 'zod'
import { memoize } from '../../base/cache/memoize.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { FlagSource } from '../compile/compiled-flag.ts'
import { formatInstant } from '../compile/time/instant.ts'
import { defaultEnvironment, pickTargeting } from '../model/effective-settings.ts'
import type { EnvironmentSettings, Flag, Targeting } from '../model/model.ts'
import type { definitionRegisterSchema, switchRegisterSchema } from '../model/schema.ts'
import type { Lineage } from './envelope.ts'
import { computeVersion, isDefaultPart, type PartStamps, settingsPart } from './flag-version.ts'
import type { Generation } from './registers.ts'
import { type FlagStop, findOverriddenSwitches, noStops, type StoredStop, withEffect } from './stops.ts'
import { internCommonSettings, type StoredRegister } from './stored-register.ts'

export type DefinitionData = z.infer<typeof definitionRegisterSchema>
export type SwitchData = z.infer<typeof switchRegisterSchema>

/** The stamps of the last writes to a switch and to a targeting. */
export interface LastWrites extends Lineage {
  readonly switch: string
  readonly targeting: string
}

/** The registers of one flag. The keys of the maps are environments. */
export interface FlagRegisters {
  readonly namespace: string
  readonly key: string
  readonly definition: StoredRegister<DefinitionData>
  readonly switches: ReadonlyMap<string, StoredRegister<SwitchData>>
  readonly targetings: ReadonlyMap<string, StoredRegister<Targeting>>
  readonly stops: readonly StoredStop[]
}

const off: SwitchData = { enabled: false }
const noEnvironments: readonly string[] = []
/** Cached, so that all flags of one write share a timestamp string. */
const formatStampTime = memoize(64, (stamp) => formatInstant(stampToWallMs(stamp)))

/**
 * Assembles a flag from its registers, ignoring generations up to `ended` (see `Generation` in `registers.ts`). The
 * document is built on first use, so that large rulesets load quickly.
 */
export class AssembledFlag implements FlagSource {
  readonly version: string
  readonly notice: string
  /** Environments with registers of this life, sorted. */
  readonly environments: readonly string[]
  /** Oldest first. */
  readonly stops: readonly FlagStop[]
  /** The environments whose stored switch is on, but counts as off because its author had not seen a stop. */
  readonly overridden: readonly string[]
  readonly #ended: string
  readonly #newest: string
  /** The stop of each environment in `overridden`. */
  readonly #overriding: ReadonlyMap<string, FlagStop> | undefined
  readonly #registers: FlagRegisters
  readonly #startingOff: readonly string[]
  #flag: Flag | undefined

  /** The flag is disabled in the environments `startingOff`, unless it has a switch there. */
  constructor(registers: FlagRegisters, ended: string, startingOff: readonly string[] = []) {
    const { switches, targetings, stops } = registers
    this.#registers = registers
    this.#ended = ended
    this.#startingOff = startingOff
    const environments = new Set([...switches.keys(), ...targetings.keys()])
    environments.delete(defaultEnvironment)
    this.#newest = findNewestStamp(registers)
    const named = [...environments].filter((name) => this.#held(switches.get(name)) ?? this.#held(targetings.get(name)))
    this.stops = stops.length === 0 ? noStops : stops.map((stop) => withEffect(stop, switches))
    const stopped =
      stops.length === 0 ? undefined : findOverriddenSwitches(this.stops, named, (name) => this.#findStoredSwitch(name))
    this.#overriding = stopped?.size ? stopped : undefined
    this.overridden = stopped?.size ? [...stopped.keys()] : noEnvironments
    // The state of most flags after a single write.
    const isOfOneWrite = all(registers).every(({ stamp, others }) => stamp === this.#newest && !others)
    // Only a stop that overrides a switch changes the version, so that earlier releases compute the same one.
    const overriding = Array.from(
      stopped ?? [],
      ([name, { stamp }]) => [`stop|${name}|`, { stamp, others: '' }] as const,
    )
    this.version =
      isOfOneWrite && overriding.length === 0
        ? this.#newest
        : computeVersion(this.#newest, [...this.#parts(), ...overriding])
    const added = this.overridden.filter((name) => name !== defaultEnvironment && !named.includes(name))
    this.environments = [...named, ...added].sort()
    this.notice = this.#notices()
  }

  /** True if the definition is readable. Otherwise all evaluations return PARSE_ERROR, and there is no document. */
  get readable(): boolean {
    return this.#registers.definition.data !== undefined
  }

  get definition(): Flag {
    this.#flag ??= this.#assemble()
    return this.#flag
  }

  get generation(): Generation {
    const parts: Record<string, string> = {}
    const gone: Record<string, string> = {}
    for (const [name, register] of listParts(this.#registers)) {
      if (this.#isPart(name, register)) parts[name] = register.stamp
      else gone[name] = register.stamp
    }
    const overriding = this.#overriding?.entries().map(([name, { stamp }]) => [name, stamp])
    return {
      birth: newestBirth(this.#registers),
      ended: this.#ended,
      parts,
      ...(Object.keys(gone).length > 0 && { gone }),
      ...(overriding && { overriding: Object.fromEntries(overriding) }),
    }
  }

  /** Returns when the effective settings of an environment were written, including inherited ones. */
  findLastWrites(environment: string): LastWrites {
    const find = (registers: ReadonlyMap<string, StoredRegister<unknown>>) =>
      this.#held(registers.get(environment)) ?? this.#held(registers.get(defaultEnvironment))
    const targeting = find(this.#registers.targetings)
    return {
      switch: find(this.#registers.switches)?.stamp ?? '',
      targeting: targeting?.stamp ?? '',
      ...targeting?.lineage,
    }
  }

  /**
   * Identifies the own settings of an environment, and for `default` also the definition. Unlike `version`, it ignores
   * changes in other environments.
   */
  versionOfSettings(environment: string): string {
    const { definition, switches, targetings } = this.#registers
    const onOff = this.#held(switches.get(environment))
    const targeting = this.#held(targetings.get(environment))
    const shared = environment === defaultEnvironment ? definition.stamp : ''
    return `${shared}${onOff?.stamp ?? ''}${this.overridden.includes(environment) ? '!' : ' '}${targeting?.stamp ?? ''}`
  }

  /** The environments in which the flag differs from `default` in more than `enabled`. */
  get environmentsWithRules(): readonly string[] {
    return this.environments.filter((name) => this.hasOwnRules(name))
  }

  hasOwnSwitch(environment: string): boolean {
    return this.#held(this.#registers.switches.get(environment))?.data !== undefined
  }

  hasOwnRules(environment: string): boolean {
    if (environment === defaultEnvironment) return false
    const onOff = this.#held(this.#registers.switches.get(environment))
    const targeting = this.#held(this.#registers.targetings.get(environment))
    if (onOff?.broken || targeting?.broken || onOff?.data?.switchSchedule) return true
    return Object.keys(targeting?.data ?? {}).length > 0
  }

  /** Returns why an environment is unusable, or ''. */
  explainUnusable(environment: string): string {
    const { definition, switches, targetings } = this.#registers
    const parts = new Map<string, StoredRegister<unknown> | undefined>([['definition', definition]])
    for (const name of environment === defaultEnvironment ? [environment] : [defaultEnvironment, environment]) {
      parts.set(`switch of "${name}"`, this.#held(switches.get(name)))
      parts.set(`targeting of "${name}"`, this.#held(targetings.get(name)))
    }
    for (const [part, register] of parts) if (register?.broken) return `the ${part} ${register.broken}`
    return ''
  }

  /** Returns the register if it is live and of this life. */
  #held<Data>(register: StoredRegister<Data> | undefined): StoredRegister<Data> | undefined {
    return register?.live && register.birth > this.#ended ? register : undefined
  }

  /** Returns the stored switch of an environment, or undefined if it inherits one. */
  #findStoredSwitch(environment: string): SwitchData | undefined {
    const initial = this.#startingOff.includes(environment) ? off : undefined
    return this.#held(this.#registers.switches.get(environment))?.data ?? initial
  }

  /** Returns the registers of the flag. */
  #parts(): readonly Part[] {
    return listParts(this.#registers).filter(([name, register]) => this.#isPart(name, register))
  }

  /** True for the registers of this life, and for the three default ones, even if they belong to an earlier life. */
  #isPart(name: string, register: StoredRegister<unknown>): boolean {
    return isDefaultPart(name) || this.#held(register) !== undefined
  }

  #notices(): string {
    const { definition, switches, targetings } = this.#registers
    const notes = all(this.#registers).map((register) => register.notice)
    if (!this.#held(definition)) notes.push('the definition belongs to a deleted flag')
    if (!this.#held(switches.get(defaultEnvironment)))
      notes.push('the switch belongs to a deleted flag, so this flag is disabled')
    if (!this.#held(targetings.get(defaultEnvironment)))
      notes.push('the targeting belongs to a deleted flag, so this flag has none')
    return notes.filter((note) => note !== '').join('; ')
  }

  #assemble(): Flag {
    const { namespace, key, definition, targetings } = this.#registers
    const findSwitch = (name: string) => (this.overridden.includes(name) ? off : this.#findStoredSwitch(name))
    const names = [...new Set([...this.environments, ...this.#startingOff])].sort()
    const environments = names.map((name): [string, EnvironmentSettings] => {
      const targeting = pickTargeting(this.#held(targetings.get(name))?.data ?? {})
      return [name, internCommonSettings({ ...findSwitch(name), ...targeting })]
    })
    const [, author] = this.#parts().find(([, { stamp }]) => stamp === this.#newest) ?? []
    return {
      key,
      namespace,
      ...(definition.data ?? { type: 'json', variations: {} }),
      enabled: false,
      ...findSwitch(defaultEnvironment),
      ...pickTargeting(this.#held(targetings.get(defaultEnvironment))?.data ?? {}),
      ...(environments.length > 0 && { environments: Object.fromEntries(environments) }),
      version: this.version,
      createdAt: formatStampTime(newestBirth(this.#registers)),
      updatedAt: formatStampTime(this.version),
      ...(author?.by !== undefined && { updatedBy: author.by }),
    }
  }
}

type Part = readonly [name: string, register: StoredRegister<unknown>]

/** Returns each register with its `partName`. */
export function listParts({ definition, switches, targetings }: Partial<FlagRegisters>): Part[] {
  const parts: Part[] = definition ? [['definition', definition]] : []
  for (const [environment, register] of switches ?? []) parts.push([settingsPart('switch', environment), register])
  for (const [environment, register] of targetings ?? []) parts.push([settingsPart('targeting', environment), register])
  return parts
}

function all({ definition, switches, targetings }: FlagRegisters): StoredRegister<unknown>[] {
  return [definition, ...switches.values(), ...targetings.values()]
}

export function collectStamps(parts: Iterable<readonly [name: string, register: StoredRegister<unknown>]>): PartStamps {
  return Object.fromEntries(Array.from(parts, ([name, { stamp }]) => [name, stamp]))
}

/**
 * Returns the newest stamp of any register, including deleted environments and winning writes of earlier generations.
 */
function findNewestStamp(registers: FlagRegisters): string {
  return all(registers).reduce((newest, { stamp }) => (stamp > newest ? stamp : newest), '')
}

/** Returns the birth of the newest life. Registers of this life stay if an earlier life wins elsewhere. */
function newestBirth(registers: FlagRegisters): string {
  return all(registers).reduce((newest, { live, birth }) => (live && birth > newest ? birth : newest), '')
}
