import type { Warning } from '../../authoring/warnings/warning.ts'
import type { Actor } from '../../catalog/audit-log/log-entry.ts'
import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'
import type { Claims } from '../sign-in/grants.ts'
import type { Opinion, Proposal } from './proposal-records.ts'
import type { Protection } from './protections.ts'

/** A signed-in person. */
export interface Person extends Pick<Actor, 'id' | 'name'> {
  readonly claims: Claims
  readonly permissions: Permissions
}

export interface ProposalStatus extends Proposal {
  /**
   * `approved`: has all approvals, but is not applied, because they arrived at separated nodes. `outdated`: the flag or
   * segment has changed since. `declined`: the person who declined it must approve it first. Without any approval, a
   * proposal is `open`, also if it requires none.
   */
  readonly state: 'open' | 'approved' | 'declined' | 'outdated'
  /** The protected environments that it affects. */
  readonly environments: readonly Protection[]
  /** Number of people who must approve it. 0 if it no longer affects a protected environment. */
  readonly required: number
  /** Oldest first. An opinion counts while the person has the right to make the change. */
  readonly opinions: readonly (Opinion & { readonly counts: boolean })[]
}

/** The result of a decision. */
export interface DecisionResult {
  readonly status: ProposalStatus
  /** The version of the changed flags and segments, if the proposal was applied. */
  readonly applied?: string | undefined
  /** What the checks have adjusted when it was applied. */
  readonly warnings?: readonly Warning[] | undefined
}

/** Proposed changes of protected environments. Any node can store, approve and apply them. */
export interface Proposals {
  /** Newest first. */
  list(): Promise<readonly ProposalStatus[]>
  /** Returns the proposals that expired in the last two days. */
  expired(): readonly Proposal[]
  /** Throws NOT_FOUND. */
  get(id: string): Promise<ProposalStatus>
  /** Returns the existing proposal if the author has already proposed the same. Throws LIMIT_EXCEEDED. */
  propose(changes: readonly ResourceChange[], options: WriteOptions): Promise<ProposalStatus>
  /** Stores an opinion. The last required approval applies the proposal. Throws FORBIDDEN and VERSION_MISMATCH. */
  decide(id: string, opinion: NewOpinion, person: Person, options: WriteOptions): Promise<DecisionResult>
  /**
   * Applies a proposal that has all approvals or requires none. `options.approval` replaces them. Throws FORBIDDEN and
   * VERSION_MISMATCH.
   */
  apply(id: string, options: WriteOptions): Promise<DecisionResult>
  withdraw(id: string, options: WriteOptions): Promise<void>
  /** Returns why a person may not approve or decline a proposal, or undefined if they may. */
  explainIneligible(proposal: Proposal, person: Person): string | undefined
  /** Returns the changes for approvers. See `ServedBefore`. */
  shownChanges(proposal: ProposalStatus): readonly ShownChange[]
  /** Returns what applying an open proposal would change now, or undefined if there is no such proposal. */
  pendingChanges(id: string): readonly ResourceChange[] | undefined
  /** Returns whether a view includes all changes of a proposal. */
  covers(permissions: Permissions, proposal: Pick<Proposal, 'changes'>): boolean
}

export type NewOpinion = Pick<Opinion, 'agrees' | 'comment'>

export interface ShownChange extends ResourceChange {
  /** The definition that the author edited. Present if `before` is what was last served instead. */
  readonly saved?: object | null
}
