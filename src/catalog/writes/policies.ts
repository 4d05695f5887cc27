import type { Warning } from '../../authoring/warnings/warning.ts'
import { FlagsError } from '../../base/errors.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import { affects, type Definitions, findUsedSegments, onlyPauses } from './protected-effects.ts'
import type { Origin } from './register-table.ts'
import type { SwitchIntent } from './stops/intent.ts'
import type { WriteOptions } from './write-options.ts'

/** An environment in which a policy restricts changes. */
export interface Restriction extends Origin {
  readonly namespace: string
  readonly environment: string
  /** RFC 3339. The beginning of a period. */
  readonly from?: string
  /** Number of people who can approve a change. Absent if approvals do not help. */
  readonly approvals?: number
}

/** A rule for flag and segment definitions. Imports report its faults per definition. */
export interface DefinitionPolicy {
  /** Throws INVALID. */
  validate(change: ResourceChange): void
}

/** A source of defaults for the flags that clients send or patch. Rollbacks and renames get none. */
export interface DefaultsPolicy {
  /** Receives a valid flag, and must return a valid one. */
  withDefaults(flag: FlagDefinition): FlagDefinition
}

/** A rule for changes of certain environments. */
export interface EnvironmentPolicy<Own extends Restriction = Restriction> {
  /** Returns those in force. The same restriction is the same object in each call. */
  restrictions(namespace: string): readonly Own[]
  /**
   * Throws to reject a write that affects these restrictions. Returns true if only `options.approval` permits it, which
   * the audit log then records.
   */
  admit(affected: readonly Own[], changes: readonly ResourceChange[], options: WriteOptions): boolean
  /** Returns the warnings of a dry run that affects these restrictions. */
  warnings?(affected: readonly Own[], options: WriteOptions): readonly Warning[]
  /** Throws FORBIDDEN, because creating or deleting the environment would change all flags there. */
  reject(restriction: Own): never
}

/** Gets the error of each failed write while that write still runs alone, so it can store something instead. */
export interface RejectionPolicy {
  onRejected(error: unknown): Promise<void>
}

export type WritePolicy = RejectionPolicy | DefinitionPolicy | DefaultsPolicy | EnvironmentPolicy

/** A change, with the environments in which its author has asked to turn the flag off. */
export type RequestedChange = ResourceChange & Pick<SwitchIntent, 'turnsOff'>

export function withSwitchOffs(change: ResourceChange, { getIntent }: WriteOptions): RequestedChange {
  return { ...change, turnsOff: (change.kind === 'flag' && getIntent?.(change)?.turnsOff) || [] }
}

type Affected = readonly (readonly [EnvironmentPolicy, readonly Restriction[]])[]

/** The policies of all features. `WriteChecker` applies them to every write of flags and segments. */
export class WritePolicies {
  /**
   * Counts this node's changes to restricted environments by why they were allowed. `concurrent` is for changes that a
   * partitioned node allowed.
   */
  readonly counts = { approved: 0, emergency: 0, reviewed: 0, automatic: 0, concurrent: 0 }
  readonly #ofDefinitions: DefinitionPolicy[] = []
  readonly #ofDefaults: DefaultsPolicy[] = []
  readonly #ofEnvironments: EnvironmentPolicy[] = []
  readonly #ofRejections: RejectionPolicy[] = []
  readonly #definitions: Definitions
  readonly #wallMs: () => number

  constructor(definitions: Definitions, wallMs: () => number) {
    this.#wallMs = wallMs
    this.#definitions = definitions
  }

  add(policy: WritePolicy): void {
    if ('validate' in policy) this.#ofDefinitions.push(policy)
    else if ('withDefaults' in policy) this.#ofDefaults.push(policy)
    else if ('onRejected' in policy) this.#ofRejections.push(policy)
    else this.#ofEnvironments.push(policy)
  }

  async onRejected(error: unknown): Promise<void> {
    for (const policy of this.#ofRejections) await policy.onRejected(error)
  }

  withDefaults(flag: FlagDefinition): FlagDefinition {
    return this.#ofDefaults.reduce((completed, policy) => policy.withDefaults(completed), flag)
  }

  restrictions(namespace: string): readonly Restriction[] {
    return this.#ofEnvironments.flatMap((policy) => policy.restrictions(namespace))
  }

  /** Returns the error of each definition policy that rejects the change. */
  rejections(change: ResourceChange): readonly FlagsError[] {
    const errors: FlagsError[] = []
    for (const policy of this.#ofDefinitions) {
      try {
        policy.validate(change)
      } catch (error) {
        if (!(error instanceof FlagsError)) throw error
        errors.push(error)
      }
    }
    return errors
  }

  /**
   * Applies the environment policies. Returns the options for the write. Their `approval` is part of the log entry, and
   * absent if it requires none.
   */
  one(change: ResourceChange, options: WriteOptions): WriteOptions {
    const affected = this.#ofEnvironments.map(
      (policy) => [policy, this.finder(policy)(withSwitchOffs(change, options))] as const,
    )
    return this.#admit(affected, [change], options)
  }

  /** The same as `one` for several changes. */
  *all(changes: readonly ResourceChange[], options: WriteOptions): Steps<WriteOptions> {
    return this.#admit(yield* this.#affectedBy(changes, options), changes, options)
  }

  /** Returns what a dry run reports. */
  *preview(changes: readonly ResourceChange[], options: WriteOptions) {
    const affected = yield* this.#affectedBy(changes, options)
    const isReviewed = options.approval && 'because' in options.approval && options.approval.because === 'reviewed'
    return {
      warnings: affected.flatMap(([policy, own]) => policy.warnings?.(own, options) ?? []),
      approvals: affected
        .flatMap(([, own]) => own)
        .flatMap(({ namespace, environment, approvals }) =>
          approvals === undefined || isReviewed ? [] : { namespace, environment, approvals },
        ),
    }
  }

  /** Throws FORBIDDEN if the environment is restricted. */
  checkEnvironment(namespace: string, name: string): void {
    const affected = this.#ofEnvironments.map(
      (policy) => [policy, policy.restrictions(namespace).filter(({ environment }) => environment === name)] as const,
    )
    for (const [policy, own] of rejectionsFirst(affected)) policy.reject(own[0] as Restriction)
  }

  /** Returns a function that returns the restrictions that a change affects. It is valid until a flag changes. */
  finder<Own extends Restriction>(
    policy: Pick<EnvironmentPolicy<Own>, 'restrictions'>,
  ): (change: RequestedChange) => readonly Own[] {
    const used = new Map<Own, ReadonlySet<string>>()
    const createUsageTest = (place: Own) => (segment: string) => {
      const found = used.get(place) ?? findUsedSegments(this.#definitions, place.namespace, place.environment)
      used.set(place, found)
      return found.has(segment)
    }
    return (change) =>
      policy
        .restrictions(change.namespace)
        .filter((one) => affects(change, one.environment, createUsageTest(one), change.turnsOff, this.#wallMs()))
        .filter((one) => !onlyPauses(change, one.environment, this.#wallMs()))
  }

  /** Returns the restrictions that `find` returns for any of the changes. */
  *collect<Own>(
    changes: readonly ResourceChange[],
    find: (change: ResourceChange) => readonly Own[],
  ): Steps<readonly Own[]> {
    const found = new Set<Own>()
    for (const change of changes) {
      yield
      for (const restriction of find(change)) found.add(restriction)
    }
    return [...found]
  }

  *#affectedBy(changes: readonly ResourceChange[], options: WriteOptions): Steps<Affected> {
    const affected: Affected[number][] = []
    for (const policy of this.#ofEnvironments) {
      const find = this.finder(policy)
      affected.push([policy, yield* this.collect(changes, (change) => find(withSwitchOffs(change, options)))])
    }
    return affected
  }

  #admit(affected: Affected, changes: readonly ResourceChange[], options: WriteOptions): WriteOptions {
    const needsApproval = rejectionsFirst(affected)
      .map(([policy, own]) => policy.admit(own, changes, options))
      .includes(true)
    const { approval, ...others } = options
    if (!approval) return options
    if (needsApproval) this.counts['by' in approval ? 'approved' : approval.because]++
    // The people who approved a proposal stay in the history, even if its environment is no longer restricted.
    return needsApproval || 'by' in approval ? options : others
  }
}

/** Returns the affected policies. Rejections come first, so that a change that must fail is not proposed. */
function rejectionsFirst(affected: Affected): Affected {
  const rankAffected = ([, own]: Affected[number]) => Number(own.some(({ approvals }) => approvals !== undefined))
  return affected.filter(([, own]) => own.length > 0).sort((a, b) => rankAffected(a) - rankAffected(b))
}
