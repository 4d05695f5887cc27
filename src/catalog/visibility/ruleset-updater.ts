import { registersAtOnceMax } from '../../base/limits.ts'
import type { Steps, YieldEvery } from '../../base/pauses/steps.ts'
import { stampToWallMs } from '../../base/register.ts'
import { isLogKey, isStopKey, parseRulesetKey, resourceKey } from '../../base/register-keys.ts'
import type { AppliedChange, RegisterValue, Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { ChangedVersions } from '../../evaluation/ruleset/versions.ts'
import type { Collection } from '../../replica/ports.ts'
import { createSchedule, type DueChange, type Schedule, type ScheduleDeps } from '../model/schedule.ts'
import { hasReferences, identifyResource } from '../writes/write-format.ts'
import { lacksReferences } from './lacks-references.ts'

/** Changes this large are compiled before the first evaluation. A group commit is usually smaller. */
const compiledAheadMin = 300
const retryDeferredMs = 100

export interface RulesetUpdaterDeps extends Pick<ScheduleDeps, 'now' | 'delay'> {
  readonly collection: Pick<Collection, 'getLazy' | 'root'>
  readonly ruleset: Ruleset
  readonly yieldEvery: YieldEvery
  readonly reservations?: { readonly hasAny: boolean }
}

/** A large change from peers, which is prepared once it is complete. */
interface RemoteChange {
  add(registerKeys: readonly string[]): void
  complete(): void
}

/**
 * Applies replica changes to the ruleset and notifies listeners. Large changes are prepared in the background and
 * activated atomically, without blocking other changes.
 */
export class RulesetUpdater {
  /** Notifies after every change of the root. See `Catalog`. */
  readonly changes = new Listeners<[change: CatalogChange]>()
  /** Notifies of scheduled changes. See `Catalog`. */
  readonly scheduled = new Listeners<[changes: readonly DueChange[]]>()
  /** Notifies of activated registers, or, if `isInForce` is false, of parts of the next prepared change. */
  readonly registers = new Listeners<[registerKeys: readonly string[], isInForce: boolean]>()
  readonly #deps: RulesetUpdaterDeps
  readonly #schedule: Schedule
  /**
   * Registers from large writes that are merged but not active yet. We keep their values here, because the replica may
   * merge newer ones in the meantime. A later change that is already active replaces them.
   */
  readonly #staged = new Map<number, Map<string, RegisterValue>>()
  /** The registers of peers among them, by flag or segment. */
  readonly #stagedRemote = new Map<number, Map<string | undefined, string[]>>()
  /** The large sync whose parts are arriving. The replica merges one at a time. */
  #openSync: RemoteChange | undefined
  /** Small changes that refer to something in a large one, which is still on its way or being prepared. */
  readonly #deferred = new Set<string>()
  #lastInForce = Promise.resolve()
  #isCompiling = false
  #root: string
  /** The stamp of the last write. */
  #newest = ''
  #passed = 0
  #lastRemote = 0

  constructor(deps: RulesetUpdaterDeps) {
    this.#deps = deps
    this.#root = deps.collection.root()
    this.#schedule = createSchedule({
      ...deps,
      onElapsed: (elapsed) => this.#tellScheduled(elapsed),
      onMissed: (missed) => this.#tellMissed(missed),
    })
  }

  /** The root of the active ruleset. */
  get root(): string {
    return this.#root
  }

  /** Resolves when all registers that were taken are active. Returns undefined if they already are. */
  activation(): Promise<void> | undefined {
    return this.#staged.size > 0 ? this.#lastInForce : undefined
  }

  /** False while a register belongs to a change that is being prepared. */
  isActive(registerKey: string): boolean {
    return !this.#deferred.has(registerKey) && !this.#staged.values().some((registers) => registers.has(registerKey))
  }

  /** Activates registers before it returns. Registers of a write in parts wait for `whole`. */
  take(registerKeys: readonly string[], write?: number): void {
    if (write === undefined) {
      this.#schedule.take(this.#apply(registerKeys))
      if (registerKeys.length >= compiledAheadMin) void this.#compile()
      return
    }
    const come = this.#staged.get(write) ?? new Map<string, RegisterValue>()
    this.#staged.set(write, come)
    for (const value of values(this.#deps.collection, registerKeys)) come.set(value.key, value)
  }

  /** Does the same for changes of peers. Prepares a large change first. */
  takeRemote(registerKeys: readonly string[]): void {
    if (registerKeys.length <= registersAtOnceMax) {
      this.take(registerKeys)
      return
    }
    const change = this.#stageRemote()
    change.add(registerKeys)
    change.complete()
  }

  /** Takes a part of a large sync, which waits for `endSync`. */
  takeSyncPart(registerKeys: readonly string[]): void {
    this.#openSync ??= this.#stageRemote()
    this.#openSync.add(registerKeys)
  }

  endSync(): void {
    this.#openSync?.complete()
    this.#openSync = undefined
  }

  /** Loads the stored registers at startup, without compiling. */
  load(registerKeys: readonly string[]): void {
    this.#apply(registerKeys)
  }

  /** Compiles in the background the flags that no evaluation has requested yet. */
  async compileAhead(): Promise<void> {
    await this.#compile()
    this.#schedule.load()
  }

  /**
   * Call it after all parts of a write were taken. Resolves when the write is active. Returns undefined if it is
   * already.
   */
  whole(write: number): Promise<void> | undefined {
    const come = this.#staged.get(write)
    if (!come) return undefined
    this.#lastInForce = this.#lastInForce.then(() => this.#deps.yieldEvery(this.#prepare(write, come)))
    return this.#lastInForce
  }

  #stageRemote(): RemoteChange {
    // Ids of local writes are positive.
    const write = --this.#lastRemote
    const byResource = this.#stagedRemote.getOrInsert(write, new Map())
    const { promise: completion, resolve: complete } = Promise.withResolvers<void>()
    this.#staged.set(write, new Map())
    this.#lastInForce = this.#lastInForce.then(() => completion)
    void this.whole(write)
    const add = (registerKeys: readonly string[]) => {
      for (const key of registerKeys) byResource.getOrInsertComputed(findResource(key), () => []).push(key)
      this.take(registerKeys, write)
    }
    return { add, complete }
  }

  #tell({ namespaces }: AppliedChange, wasPrepared: boolean): void {
    const root = this.#deps.collection.root()
    this.#root = this.#staged.size + this.#deferred.size > 0 ? interimRoot(root, ++this.#passed) : root
    // Notify even if no namespace changed, as with API keys, because listeners identify the ruleset by its root.
    this.changes.tell({ root: this.#root, namespaces, wasPrepared })
  }

  /** Clients with the current root evaluated after the last write, so they know earlier scheduled changes. */
  #tellMissed(missed: readonly DueChange[]): void {
    const lastMs = stampToWallMs(this.#newest)
    this.#tellScheduled(
      missed,
      missed.filter(({ atMs }) => atMs > lastMs),
    )
  }

  #tellScheduled(changes: readonly DueChange[], elapsed = changes): void {
    if (elapsed.length > 0)
      this.changes.tell({ root: this.#root, namespaces: collectVersions(elapsed), wasPrepared: false, elapsed })
    this.scheduled.tell(changes)
  }

  #apply(registerKeys: readonly string[]): AppliedChange {
    const { ruleset, collection } = this.#deps
    this.#schedule.elapse()
    const all = this.#selectActivated(registerKeys)
    const change = ruleset.apply(this.#activate(values(collection, all)))
    this.#tell(change, false)
    this.registers.tell(all, true)
    return change
  }

  /** A change overtakes a peer's large one, unless that would leave a flag without its prerequisite or segment. */
  #selectActivated(registerKeys: readonly string[]): readonly string[] {
    const { collection, ruleset, reservations } = this.#deps
    const isOvertaking = this.#stagedRemote.size > 0 || reservations?.hasAny
    if (!isOvertaking && this.#deferred.size === 0) return registerKeys
    const waiting = new Set(this.#deferred.values().map((key) => findResource(key) ?? key))
    const followsDeferred = registerKeys.some((key) => !isLogKey(key) && waiting.has(findResource(key) ?? key))
    const all = this.#withPrepared(followsDeferred ? [...new Set(registerKeys).union(this.#deferred)] : registerKeys)
    if (!isOvertaking || !lacksReferences([...values(collection, all)], ruleset)) {
      if (followsDeferred) this.#deferred.clear()
      return all
    }
    if (!followsDeferred && !registerKeys.some(hasReferences)) return registerKeys
    if (this.#deferred.size === 0) void this.#retryDeferred()
    for (const key of registerKeys) this.#deferred.add(key)
    // A switch-off must not wait.
    return registerKeys.filter((key) => isStopKey(key) && collection.getLazy(key)?.value)
  }

  /** The large change never arrives if its author crashes. */
  async #retryDeferred(): Promise<void> {
    const { delay, reservations } = this.#deps
    do await delay(retryDeferredMs)
    while (this.#stagedRemote.size > 0 || reservations?.hasAny)
    this.#takeDeferred()
  }

  #takeDeferred(): void {
    if (this.#deferred.size > 0) this.take([...this.#deferred])
  }

  /** Adds the other registers of the same flags, if these are part of a change that is being prepared. */
  #withPrepared(registerKeys: readonly string[]): readonly string[] {
    if (this.#stagedRemote.size === 0) return registerKeys
    const all = new Set(registerKeys)
    // Entries of the log also expire, which activates nothing.
    for (const prepared of this.#stagedRemote.values())
      for (const registerKey of registerKeys)
        if (!isLogKey(registerKey)) for (const other of prepared.get(findResource(registerKey)) ?? []) all.add(other)
    return [...all]
  }

  /** Streams the registers, because a list of everything loaded at startup would take a lot of memory. */
  *#activate(registers: Iterable<RegisterValue>): Iterable<RegisterValue> {
    for (const value of registers) {
      this.#noteActive(value)
      yield value
    }
  }

  /** Waiting registers must not replace later values that are active. */
  #noteActive(value: RegisterValue): void {
    if (value.stamp > this.#newest) this.#newest = value.stamp
    if (this.#staged.size === 0) return
    for (const come of this.#staged.values()) {
      const stored = come.get(value.key)
      // A register that the replica has forgotten has no stamp.
      if (stored && (value.stamp === '' || value.stamp > stored.stamp)) come.set(value.key, value)
    }
  }

  *#prepare(write: number, come: ReadonlyMap<string, RegisterValue>): Steps<void> {
    const { ruleset } = this.#deps
    const registerKeys = [...come.keys()]
    for (let at = 0; at < registerKeys.length; at += registersAtOnceMax) {
      this.registers.tell(registerKeys.slice(at, at + registersAtOnceMax), false)
      yield
    }
    const preparation = ruleset.prepare()
    yield* preparation.take(come.values())
    yield* preparation.compile()
    this.#schedule.elapse()
    const change = preparation.finish()
    this.#staged.delete(write)
    this.#stagedRemote.delete(write)
    for (const value of come.values()) this.#noteActive(value)
    this.#tell(change, true)
    this.#schedule.take(change)
    this.#takeDeferred()
  }

  async #compile(): Promise<void> {
    const { ruleset, yieldEvery } = this.#deps
    if (this.#isCompiling) return
    this.#isCompiling = true
    await yieldEvery(ruleset.compile())
    this.#isCompiling = false
  }
}

/** A set of listeners. */
class Listeners<News extends readonly unknown[]> {
  readonly #listeners = new Set<(...news: News) => void>()

  /** Returns a function that removes the listener. */
  add(listener: (...news: News) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  tell(...news: News): void {
    for (const listener of this.#listeners) listener(...news)
  }
}

/** Returns the flag or segment of a register. Stops belong to their flag. */
function findResource(registerKey: string): string | undefined {
  const name = isStopKey(registerKey) ? parseRulesetKey(registerKey) : undefined
  return name?.kind === 'stop' ? resourceKey('flag', name.namespace, name.key) : identifyResource(registerKey)
}

function collectVersions(elapsed: readonly DueChange[]): ReadonlyMap<string, ChangedVersions> {
  const namespaces = new Map<string, { flags: Map<string, string>; segments: Map<string, string> }>()
  for (const { kind, resource } of elapsed) {
    const { namespace, key, version } = resource
    const changed = namespaces.get(namespace) ?? { flags: new Map(), segments: new Map() }
    namespaces.set(namespace, changed)
    changed[`${kind}s`].set(key, version)
  }
  return namespaces
}

/** Returns a root that no replica has, while the active ruleset is older than the replica. */
function interimRoot(root: string, passed: number): string {
  const head = Number.parseInt(root.slice(0, 4), 16) ^ ((passed % 0xffff) + 1)
  return head.toString(16).padStart(4, '0') + root.slice(4)
}

function* values(collection: Pick<Collection, 'getLazy'>, registerKeys: readonly string[]): Iterable<RegisterValue> {
  for (const key of registerKeys) yield collection.getLazy(key) ?? { key, stamp: '', value: null }
}

/** A change, and the resulting root. */
export interface CatalogChange extends AppliedChange {
  readonly root: string
  /** True if the change was too large to apply without yielding, so listeners got its registers before activation. */
  readonly wasPrepared: boolean
  /** Scheduled changes without a write. `root` stays the same. */
  readonly elapsed?: readonly DueChange[]
}
