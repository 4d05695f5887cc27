import type { z } from 'zod'
import { stampToWallMs } from '../../base/register.ts'
import type { RulesetName } from '../../base/register-keys.ts'
import type { CompiledFlag } from '../compile/compiled-flag.ts'
import { SegmentTests } from '../compile/conditions/segment-tests.ts'
import { formatInstant } from '../compile/time/instant.ts'
import type { OtherFlags } from '../model/dependents.ts'
import { defaultEnvironment } from '../model/effective-settings.ts'
import type { Flag, FlagDefinition, Segment } from '../model/model.ts'
import { readPartKeys } from '../model/part-keys.ts'
import { segmentRegisterSchema } from '../model/schema.ts'
import { withoutUndefined } from '../model/values/well-formed.ts'
import type { AssembledFlag, LastWrites } from './assemble-flag.ts'
import { EnvironmentRules } from './environment-rules.ts'
import { computeVersion, VersionDigest } from './flag-version.ts'
import { InheritedForms } from './inherited-forms.ts'
import { InvalidFlags, type StoredSource } from './invalid-flags.ts'
import type { Generation } from './registers.ts'
import { type FlagStop, noStops, readStop } from './stops.ts'
import { StoredFlag } from './stored-flag.ts'
import { StoredRegister } from './stored-register.ts'
import type { ChangedVersions, RegisterValue } from './versions.ts'

/**
 * `faults` is the number of invalid flags (in any environment) and segments. The first read after a change checks
 * what changed, unless `findInvalid` has done that.
 */
export interface RulesetSize {
  readonly flags: number
  readonly segments: number
  readonly faults: number
}

/** Changed flags up to which copies of the list are faster than a new one, which visits each flag. */
const patchedMax = 16

const noVersions = new VersionDigest()

/** Names by the kind of their register. Never changed, so that copies share them. */
type CreatedEnvironments = Readonly<Record<'environment' | 'inheriting', ReadonlySet<string>>>

const noneCreated: CreatedEnvironments = { environment: new Set(), inheriting: new Set() }

interface StoredSegment {
  readonly register: SegmentRegister
  readonly segment: Segment | undefined
}

/** The content of a namespace, and its flags compiled for each requested environment. */
export class NamespaceRules implements OtherFlags {
  latestStamp: string
  readonly #namespace: string
  readonly #flags: Map<string, StoredFlag>
  readonly #segments: Map<string, StoredSegment>
  /**
   * Maps environments to the number of flags that name them. Only these are compiled, so invented names use no memory.
   */
  readonly #environments: Map<string, number>
  readonly #byEnvironment: Map<string, EnvironmentRules>
  /** The environments in which flags without settings are disabled, sorted. */
  #startingOff: readonly string[]
  /** The environments that exist without settings in any flag. */
  #inheriting: ReadonlySet<string>
  /** The sources of both: the registers of this namespace, and those of the mesh. */
  #created: { readonly own: CreatedEnvironments; readonly shared: CreatedEnvironments }
  /** True if `#startingOff` changed, which changes the content of flags without changing their versions. */
  #hasNewStart = false
  readonly #tests: SegmentTests
  readonly #inherited: InheritedForms
  readonly #invalid: InvalidFlags
  /** The settings of each environment. That of `default` also covers definitions and segments. */
  readonly #digests: Map<string, VersionDigest>
  /** The changed flags with their previous state. */
  readonly #touchedFlags = new Map<string, AssembledFlag | undefined>()
  readonly #touchedSegments = new Set<string>()
  #bytes: number
  /** Derived. Removed by a change, rebuilt on demand. */
  #flagKeys: readonly string[] | undefined
  #flagList: readonly Flag[] | undefined
  #segmentList: readonly Segment[] | undefined

  /** Starts empty, or as a copy of another one including its compiled flags. Later changes are independent. */
  constructor(namespace: string, from?: NamespaceRules) {
    this.latestStamp = from?.latestStamp ?? ''
    this.#namespace = namespace
    this.#flags = new Map(from ? from.#flags : [])
    this.#segments = new Map(from ? from.#segments : [])
    this.#bytes = from ? from.#bytes : 0
    this.#environments = new Map(from ? from.#environments : [])
    this.#startingOff = from ? from.#startingOff : []
    this.#inheriting = from ? from.#inheriting : new Set()
    this.#created = from ? from.#created : { own: noneCreated, shared: noneCreated }
    this.#tests = new SegmentTests((key) => this.#segments.get(key), from ? from.#tests : undefined)
    this.#inherited = new InheritedForms(this.#source.flag, from ? from.#inherited : undefined)
    this.#invalid = new InvalidFlags(this.#source, from ? from.#invalid : undefined)
    this.#digests = new Map(
      Array.from(from ? from.#digests : [], ([name, digest]) => [name, new VersionDigest(digest)]),
    )
    const compiled = from ? [...from.#byEnvironment] : []
    this.#byEnvironment = new Map(
      compiled.map(([environment, rules]) => [
        environment,
        new EnvironmentRules(environment, this.#source, this.#inherited, rules),
      ]),
    )
  }

  /** Sets the current value of a register. Takes effect with `assemble`. */
  take(name: RulesetName, register: RegisterValue): void {
    const { stamp, value } = register
    if (stamp > this.latestStamp) this.latestStamp = stamp
    if (name.kind === 'segment') this.#takeSegment(name.key, register)
    else if (name.kind === 'flag')
      this.#changeFlag(name.key, (flag) => flag.with(name.part, name.environment, register))
    else if (name.kind === 'stop')
      this.#changeFlag(name.key, (flag) => flag.withStop(name.id, readStop(name, stamp, value)))
    else this.#takeCreated(name.kind, name.environment, value !== null)
  }

  /** Takes the environments of `allNamespaces`. Returns true if they have changed. Takes effect with `assemble`. */
  follow(mesh: NamespaceRules | undefined): boolean {
    const { own, shared } = this.#created
    if (!mesh || mesh.#created.own === shared) return false
    this.#setCreated(own, mesh.#created.own)
    return true
  }

  #takeCreated(kind: keyof CreatedEnvironments, environment: string, exists: boolean): void {
    const { own, shared } = this.#created
    if (own[kind].has(environment) === exists) return
    this.#setCreated({ ...own, [kind]: own[kind].symmetricDifference(new Set([environment])) }, shared)
  }

  #setCreated(own: CreatedEnvironments, shared: CreatedEnvironments): void {
    this.#created = { own, shared }
    const formerlyInheriting = this.#inheriting
    this.#inheriting = own.inheriting.union(shared.inheriting)
    for (const name of formerlyInheriting) if (this.environment(name) !== name) this.#forget(name)
    const startingOff = own.environment.union(shared.environment)
    for (const name of startingOff.symmetricDifference(new Set(this.#startingOff)))
      this.#takeEnvironment(name, startingOff.has(name))
  }

  /** Affects all flags without settings in the environment, so that its creation writes none of them. */
  #takeEnvironment(environment: string, startsOff: boolean): void {
    this.#hasNewStart = true
    const others = this.#startingOff.filter((name) => name !== environment)
    this.#startingOff = startsOff ? [...others, environment].sort() : others
    if (!startsOff && !this.#environments.has(environment)) this.#forget(environment)
    for (const [key, flag] of this.#flags) {
      // Most flags have received a switch before the environment was created.
      if (flag.hasOwnSwitch(environment)) continue
      if (!this.#touchedFlags.has(key)) this.#touchedFlags.set(key, flag.assembled)
      this.#flags.set(key, flag.startingOff(this.#startingOff))
    }
  }

  #takeSegment(key: string, value: RegisterValue): void {
    const before = this.#segments.get(key)?.register
    const register = new StoredRegister(value, segmentRegisterSchema, before)
    this.#bytes += register.bytes - (before?.bytes ?? 0)
    this.#getDigest(defaultEnvironment).replace(
      `segment ${key}`,
      before?.live ? before.stamp : undefined,
      register.live ? register.stamp : undefined,
    )
    if (value.stamp === '') this.#segments.delete(key)
    else this.#segments.set(key, { register, segment: assembleSegment(this.#namespace, key, register) })
    this.#touchedSegments.add(key)
  }

  #changeFlag(key: string, change: (flag: StoredFlag) => StoredFlag): void {
    const flag = this.#flags.get(key) ?? new StoredFlag(this.#namespace, key)
    if (!this.#touchedFlags.has(key)) this.#touchedFlags.set(key, flag.assembled)
    const after = change(flag.startingOff(this.#startingOff))
    this.#bytes += after.bytes - flag.bytes
    this.#flags.set(key, after)
  }

  /** Applies the values from `take`. Returns the changed flags and segments. */
  assemble(): ChangedVersions {
    const flags = new Map<string, string | null>()
    for (const [key, before] of this.#touchedFlags) this.#assembleFlag(key, before, flags)
    const segments = new Map<string, string | null>()
    for (const key of this.#touchedSegments) {
      const register = this.#segments.get(key)?.register
      segments.set(key, register?.live ? register.stamp : null)
      this.#tests.changed(key)
      this.#invalid.changed('segment', key)
      for (const rules of this.#byEnvironment.values()) rules.segmentChanged(key)
    }
    this.#settle()
    return { flags, segments }
  }

  /**
   * Does the part of `assemble` that concerns flags, one per step, and adds them to `changed`. Only for a copy that
   * serves no evaluations yet.
   */
  *assembleAhead(changed: Map<string, string | null>): Generator<undefined, void> {
    for (const [key, before] of this.#touchedFlags) {
      this.#assembleFlag(key, before, changed)
      this.#touchedFlags.delete(key)
      this.#flagList = undefined
      yield
    }
  }

  #assembleFlag(key: string, before: AssembledFlag | undefined, changed: Map<string, string | null>): void {
    const flag = this.#flags.get(key)
    const after = flag?.assembled
    // As in the entity tag of a flag.
    const start = this.#hasNewStart ? ['', ...this.#startingOff].join(';') || ';' : ''
    if (before || after) changed.set(key, after ? after.version + start : null)
    if (!before !== !after) this.#flagKeys = undefined
    this.#invalid.changed('flag', key)
    this.#count(before, -1)
    this.#count(after, 1)
    for (const name of new Set([defaultEnvironment, ...(before?.environments ?? []), ...(after?.environments ?? [])]))
      this.#getDigest(name).replace(key, getEnvironmentVersion(before, name), getEnvironmentVersion(after, name))
    if (flag?.isEmpty()) this.#flags.delete(key)
    for (const rules of this.#byEnvironment.values()) rules.flagChanged(key)
  }

  #getDigest(environment: string): VersionDigest {
    return this.#digests.getOrInsertComputed(environment, () => new VersionDigest())
  }

  /** Compiles all outdated flags for each environment in use, one per step. Without others, `default` is in use. */
  *compile(): Generator<undefined, void> {
    if (this.#environments.size === 0) this.rules(defaultEnvironment)
    for (const rules of this.#byEnvironment.values()) {
      for (const key of this.#keys()) {
        rules.find(key)
        yield
      }
    }
    for (const key of this.#keys()) {
      this.flag(key)
      yield
    }
  }

  /** See `Ruleset.compileSegments`. */
  *compileSegments(): Generator<undefined, void> {
    for (const segment of this.segments()) {
      for (const key of [...readPartKeys(segment), segment.key]) {
        this.#tests.find(key)
        yield
      }
    }
  }

  /** Checks the flags and segments that have changed, one per step. */
  *findInvalid(): Generator<undefined, void> {
    yield* this.compileSegments()
    yield* this.#invalid.check()
  }

  /** Returns the number of flags that an environment has not compiled yet. */
  countUncompiled(environment: string): number {
    return this.#keys().length - this.rules(environment).size
  }

  findFault(environment: string, key: string): string {
    const source = this.#source.flag(key)
    return source ? this.rules(environment).compileAlone(source).fault : ''
  }

  invalidFlags(): ReadonlySet<string> {
    return this.#invalid.keys()
  }

  /** See `Ruleset.version`. */
  getEnvironmentVersion(environment: string): string {
    const [shared, own] = [defaultEnvironment, environment].map((name) => (this.#digests.get(name) ?? noVersions).text)
    return `${shared}${own}${this.#startingOff.includes(environment) ? ' off' : ''}`
  }

  /** The stored size of the flags and segments. */
  get bytes(): number {
    return this.#bytes
  }

  get environments(): ReadonlyMap<string, number> {
    const created = [...this.#startingOff, ...this.#inheriting]
    if (created.length === 0) return this.#environments
    // A created environment counts for all flags, also for the next one.
    const count = this.#keys().length + 1
    return new Map([...this.#environments, ...created.map((name) => [name, count] as const)])
  }

  get startingOff(): readonly string[] {
    return this.#startingOff
  }

  environment(asked: string): string {
    const exists = this.#environments.has(asked) || this.#inheriting.has(asked) || this.#startingOff.includes(asked)
    return exists ? asked : defaultEnvironment
  }

  rules(environment: string): EnvironmentRules {
    return this.#byEnvironment.get(environment) ?? this.#getRules(environment)
  }

  /** Compiles a definition that is not stored. It can contain new environments. */
  draft(definition: FlagDefinition, environment: string): CompiledFlag {
    const isNew =
      this.environment(environment) !== environment && Object.hasOwn(definition.environments ?? {}, environment)
    const rules = isNew ? new EnvironmentRules(environment, this.#source) : this.rules(environment)
    return rules.draft(definition)
  }

  #getRules(environment: string): EnvironmentRules {
    const name = this.environment(environment)
    let rules = this.#byEnvironment.get(name)
    if (!rules) {
      rules = new EnvironmentRules(name, this.#source, this.#inherited)
      this.#byEnvironment.set(name, rules)
    }
    return rules
  }

  lastWrites(key: string, environment: string): LastWrites | undefined {
    return this.#flags.get(key)?.assembled?.findLastWrites(environment)
  }

  stops(key?: string): readonly FlagStop[] {
    if (key !== undefined) return this.#flags.get(key)?.stops ?? noStops
    return [...this.#flags.values()].flatMap(({ stops }) => stops)
  }

  overridden(key: string): readonly string[] {
    return this.#flags.get(key)?.assembled?.overridden ?? []
  }

  flag(key: string): Flag | undefined {
    const flag = this.#flags.get(key)?.assembled
    return flag?.readable ? flag.definition : undefined
  }

  flags(): readonly Flag[] {
    this.#flagList ??= this.#keys()
      .map((key) => this.flag(key))
      .filter((flag) => flag !== undefined)
    return this.#flagList
  }

  segment(key: string): Segment | undefined {
    return this.#segments.get(key)?.segment
  }

  /** See `Ruleset.segmentVersion`. */
  segmentVersion(key: string): string | undefined {
    const segment = this.segment(key)
    if (!segment) return undefined
    const parts = [key, ...readPartKeys(segment)].flatMap((name) => {
      const register = this.#segments.get(name)?.register
      return register?.live ? [[name, register] as const] : []
    })
    const newest = parts.reduce((later, [, { stamp }]) => (stamp > later ? stamp : later), '')
    return computeVersion(newest, parts)
  }

  segments(): readonly Segment[] {
    this.#segmentList ??= [...this.#segments.keys()].sort().flatMap((key) => this.segment(key) ?? [])
    return this.#segmentList
  }

  generation(kind: 'flag' | 'segment', key: string): Generation {
    if (kind === 'flag') return this.#flags.get(key)?.generation() ?? { birth: '', ended: '', parts: {} }
    const register = this.#segments.get(key)?.register
    if (register?.live) return { birth: register.birth, ended: register.ended }
    return { birth: '', ended: register?.stamp ?? '', ...(register && { gone: { segment: register.stamp } }) }
  }

  isEmpty(): boolean {
    return this.#keys().length === 0 && this.segments().length === 0
  }

  size(): RulesetSize {
    const countIssues = () => this.#countIssues()
    return {
      flags: this.#keys().length,
      segments: this.segments().length,
      get faults() {
        return countIssues()
      },
    }
  }

  readonly #source: StoredSource = {
    flag: (key) => this.#flags.get(key)?.assembled,
    keys: () => this.#keys(),
    segment: (key) => this.segment(key),
    segmentTest: (key) => this.#tests.find(key),
    segmentsBehind: (keys) => this.#tests.behind(keys),
  }

  #keys(): readonly string[] {
    const keys = this.#flagKeys ?? [...this.#flags].flatMap(([key, flag]) => (flag.assembled ? [key] : [])).sort()
    // `assemble` notices only the differences to its last call.
    if (this.#touchedFlags.size === 0) this.#flagKeys = keys
    return keys
  }

  #count(flag: AssembledFlag | undefined, by: 1 | -1): void {
    for (const environment of flag?.environments ?? []) {
      this.#environments.set(environment, (this.#environments.get(environment) ?? 0) + by)
    }
  }

  #forget(environment: string): void {
    if (this.#byEnvironment.delete(environment)) this.#inherited.clear()
  }

  #settle(): void {
    for (const [environment, flags] of this.#environments) {
      if (flags > 0) continue
      this.#environments.delete(environment)
      this.#digests.delete(environment)
      this.#forget(environment)
    }
    this.#flagList = this.#patchedList()
    if (this.#touchedSegments.size > 0) this.#segmentList = undefined
    this.#touchedFlags.clear()
    this.#hasNewStart = false
    this.#touchedSegments.clear()
  }

  /** Returns the list of flags after a change, or undefined if it must be built again. */
  #patchedList(): readonly Flag[] | undefined {
    if (this.#touchedFlags.size > patchedMax) return undefined
    let list = this.#flagList
    for (const [key, before] of this.#touchedFlags) {
      const index = list && before ? list.indexOf(before.definition) : -1
      const after = index < 0 ? undefined : this.flag(key)
      list = after && list?.with(index, after)
    }
    return list
  }

  #countIssues(): number {
    const segments = [...this.#segments].filter(
      ([key, { register }]) => register.live && this.#tests.findFault(key) !== '',
    )
    return this.invalidFlags().size + segments.length
  }
}

/** Returns undefined if there is no flag, or if it does not name the environment. */
function getEnvironmentVersion(flag: AssembledFlag | undefined, environment: string): string | undefined {
  const isNamed = environment === defaultEnvironment || flag?.environments.includes(environment)
  return isNamed ? flag?.versionOfSettings(environment) : undefined
}

/** The register of a segment. */
type SegmentRegister = StoredRegister<z.infer<typeof segmentRegisterSchema>>

/** Assembles a segment from its register. Returns undefined if it was deleted or is unreadable. */
function assembleSegment(namespace: string, key: string, register: SegmentRegister): Segment | undefined {
  const { data, stamp, birth, by } = register
  if (!data) return undefined
  const instants = { createdAt: formatInstant(stampToWallMs(birth)), updatedAt: formatInstant(stampToWallMs(stamp)) }
  return withoutUndefined({ key, namespace, ...data, version: stamp, ...instants, updatedBy: by })
}
