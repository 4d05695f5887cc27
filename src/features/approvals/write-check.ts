import { FlagsError } from '../../base/errors.ts'
import { type Actor, personPrefix } from '../../catalog/audit-log/log-entry.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import type { Pause } from '../../catalog/run-with-pauses.ts'
import { affects, type Definitions, segmentsUsedIn } from '../../catalog/writes/protected-effects.ts'
import type { ChangeCheck } from '../../catalog/writes/types.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'
import type { Warning } from '../../evaluation/model/warnings/warning.ts'
import { type Freeze, type Freezes, frozenWarning, refuseFrozen } from '../freezes/freezes.ts'
import type { KeyPatterns } from '../key-patterns/key-patterns.ts'
import type { Protection, Protections } from './protections.ts'

/** A write that requires approval. Contains all of its changes, so that the caller can propose them. */
export class ApprovalRequired extends FlagsError {
  readonly changes: readonly ResourceChange[]
  readonly options: WriteOptions

  constructor(changes: readonly ResourceChange[], options: WriteOptions, needed: readonly Protection[]) {
    const places = needed.map(({ namespace, environment }) =>
      namespace === 'default' ? environment : `${environment} (namespace ${namespace})`,
    )
    const people = approvalsRequired(needed, options.actor)
    const who = people === 1 ? 'another person' : `${people} other people`
    const message = `The change affects ${places.join(', ')} and requires the approval of ${who}. Nothing was stored. Repeat the request with ?propose=true to propose it.`
    super('APPROVAL_REQUIRED', message)
    this.changes = changes
    this.options = options
  }
}

/**
 * Returns the number of people who must approve a change. A person can use an API key or CI job and then approve as
 * themselves, so changes of these need one more approval.
 */
export function approvalsRequired(needed: readonly Protection[], author: Pick<Actor, 'id'>): number {
  const people = Math.max(0, ...needed.map(({ approvals }) => approvals))
  return people === 0 || author.id.startsWith(personPrefix) ? people : people + 1
}

/** Returns the protected environments that a change affects. */
export type ProtectionFinder = (change: ResourceChange) => readonly Protection[]

/** Checks whether writes require approval. Every write of flags and segments passes it. */
export interface WriteCheck extends ChangeCheck {
  /** The same as `one` for several changes, with pauses. */
  all(changes: readonly ResourceChange[], options: WriteOptions): Promise<WriteOptions>
  /** Returns the protected environments that the changes affect. Several calls can share a finder. */
  needed(changes: readonly ResourceChange[], find?: ProtectionFinder): Promise<readonly Protection[]>
  /** Returns a warning for each frozen environment in which the write would be rejected now, for dry runs. */
  frozen(changes: readonly ResourceChange[], options: WriteOptions): Promise<readonly Warning[]>
  /** Throws INVALID for a new flag or segment whose key does not match the pattern of its namespace. */
  checkKey(change: ResourceChange): void
  /** Returns a finder that is valid until the next change of a flag. */
  finder(): ProtectionFinder
  /**
   * Changes of protected environments on this node since its start, by the reason why they were allowed. `concurrent`:
   * see `unseenMerges` and `unapprovedChanges`.
   */
  readonly counts: Record<'approved' | 'emergency' | 'reviewed' | 'automatic' | 'concurrent', number>
}

export interface WriteCheckParts {
  readonly definitions: Definitions
  readonly protections: Pick<Protections, 'of'>
  readonly freezes: Pick<Freezes, 'inForce'>
  readonly keyPatterns: Pick<KeyPatterns, 'check'>
  readonly pause: Pause
}

export function createWriteCheck(parts: WriteCheckParts): WriteCheck {
  const { definitions, protections, freezes, keyPatterns, pause } = parts
  const counts = { approved: 0, emergency: 0, reviewed: 0, automatic: 0, concurrent: 0 }

  const finder = (): ProtectionFinder => affected(definitions, protections.of)

  /**
   * Returns a function that returns the freezes that reject a change. Guards and bandits continue, and administrators
   * can override a freeze.
   */
  function frozenFinder({ approval }: WriteOptions): (change: ResourceChange) => readonly Freeze[] {
    if (approval && 'because' in approval && approval.because !== 'reviewed') return () => []
    return affected(definitions, freezes.inForce)
  }

  /** Returns whether the changes would be rejected without the emergency. */
  function overridesFreeze(changes: readonly ResourceChange[], approval: WriteOptions['approval']): boolean {
    if (!approval || !('because' in approval) || approval.because !== 'emergency') return false
    const freezesOf = affected(definitions, freezes.inForce)
    return changes.some((change) => freezesOf(change).length > 0)
  }

  async function withPauses(changes: readonly ResourceChange[], check: (change: ResourceChange) => void) {
    for (const [index, change] of changes.entries()) {
      if (index % checkedAtOnce === checkedAtOnce - 1) await pause()
      check(change)
    }
  }

  function settle(
    changes: readonly ResourceChange[],
    needed: readonly Protection[],
    { approval, ...options }: WriteOptions,
  ): WriteOptions {
    if (needed.length > 0) {
      // An environment can become protected, or a segment come into use, after the approvals were counted.
      const isApproved =
        approval && !('by' in approval && approval.by.length < approvalsRequired(needed, options.actor))
      if (!isApproved) throw new ApprovalRequired(changes, options, needed)
      counts['by' in approval ? 'approved' : approval.because]++
      return { ...options, approval }
    }
    if (overridesFreeze(changes, approval)) {
      counts.emergency++
      return { ...options, approval }
    }
    // The people who approved a proposal stay in the history, even if its environment is no longer protected.
    return approval && 'by' in approval ? { ...options, approval } : options
  }

  async function placesOf<Place>(
    changes: readonly ResourceChange[],
    find: (change: ResourceChange) => readonly Place[],
  ): Promise<readonly Place[]> {
    const found = new Set<Place>()
    await withPauses(changes, (change) => {
      for (const place of find(change)) found.add(place)
    })
    return [...found]
  }
  const needed = (changes: readonly ResourceChange[], find = finder()) => placesOf(changes, find)

  return {
    counts,
    needed,
    finder,
    checkKey: keyPatterns.check,
    frozen: async (changes, options) => (await placesOf(changes, frozenFinder(options))).map(frozenWarning),
    one(change, options) {
      keyPatterns.check(change)
      const { namespace } = change
      const isFree = protections.of(namespace).length === 0 && freezes.inForce(namespace).length === 0
      if (options.approval === undefined && isFree) return options
      frozenFinder(options)(change).forEach(refuseFrozen)
      return settle([change], finder()(change), options)
    },
    async all(changes, options) {
      for (const change of changes) keyPatterns.check(change)
      const freezesOf = frozenFinder(options)
      await withPauses(changes, (change) => freezesOf(change).forEach(refuseFrozen))
      return settle(changes, await needed(changes), options)
    },
  }
}

/** Returns a function that returns those of the places that a change affects. */
function affected<Place extends { readonly namespace: string; readonly environment: string }>(
  definitions: Definitions,
  placesOf: (namespace: string) => readonly Place[],
): (change: ResourceChange) => readonly Place[] {
  const used = new Map<Place, ReadonlySet<string>>()
  const isUsedIn = (place: Place) => (segment: string) => {
    const found = used.get(place) ?? segmentsUsedIn(definitions, place.namespace, place.environment)
    used.set(place, found)
    return found.has(segment)
  }
  return (change) => placesOf(change.namespace).filter((one) => affects(change, one.environment, isUsedIn(one)))
}

/** Changes between two checks of the clock, less than 1 ms. */
const checkedAtOnce = 20
