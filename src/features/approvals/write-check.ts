import { FlagsError } from '../../base/errors.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { type Actor, personPrefix } from '../../catalog/audit-log/log-entry.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import type { EnvironmentPolicy, WritePolicies } from '../../catalog/writes/policies.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'
import type { ProposalStatus } from './ports.ts'
import type { Protection, Protections } from './protections.ts'

/** A write that requires approval. Contains all of its changes, so that the caller can propose them. */
export class ApprovalRequired extends FlagsError {
  readonly changes: readonly ResourceChange[]
  readonly options: WriteOptions
  /** The stored proposal, if the caller asked for one. */
  proposal?: ProposalStatus

  constructor(changes: readonly ResourceChange[], options: WriteOptions, needed: readonly Protection[]) {
    const places = needed.map(({ namespace, environment }) =>
      namespace === 'default' ? environment : `${environment} (namespace ${namespace})`,
    )
    const people = countRequiredApprovals(needed, options.actor)
    const who = people === 1 ? 'another person' : `${people} other people`
    const message = `The change affects ${[...new Set(places)].join(', ')} and requires the approval of ${who}. Nothing was stored.`
    super('APPROVAL_REQUIRED', message, { apiAdvice: 'Repeat the request with ?propose=true to propose it.' })
    this.changes = changes
    this.options = options
  }
}

/**
 * Returns how many people must approve a change. Changes from API keys and CI jobs need one more, because the person
 * behind them could approve their own change.
 */
export function countRequiredApprovals(needed: readonly Protection[], author: Pick<Actor, 'id'>): number {
  const people = Math.max(0, ...needed.map(({ approvals }) => approvals))
  return people === 0 || author.id.startsWith(personPrefix) ? people : people + 1
}

/** Returns the protected environments that a change affects. */
export type ProtectionFinder = (change: ResourceChange) => readonly Protection[]

/** Finds the protected environments that changes affect. */
export interface WriteCheck {
  /** Several calls can share a finder. */
  needed(changes: readonly ResourceChange[], find?: ProtectionFinder): Steps<readonly Protection[]>
  /** Returns a finder that is valid until the next change of a flag. */
  finder(): ProtectionFinder
}

/** Adds the policy that changes of protected environments require approval. */
export function createWriteCheck(policies: WritePolicies, protections: Pick<Protections, 'of'>): WriteCheck {
  const policy: EnvironmentPolicy<Protection> = {
    restrictions: (namespace) => protections.of(namespace),
    admit(needed, changes, { approval, ...options }) {
      // An environment can become protected, or a segment come into use, after the approvals were counted.
      if (approval && !('by' in approval && approval.by.length < countRequiredApprovals(needed, options.actor)))
        return true
      throw new ApprovalRequired(changes, options, needed)
    },
    reject({ environment }) {
      const message = `The environment ${environment} is protected. Nothing was changed. An administrator can remove the protection first.`
      throw new FlagsError('FORBIDDEN', message)
    },
  }
  policies.add(policy)
  const finder = () => policies.finder(policy)
  return { finder, needed: (changes, find = finder()) => policies.collect(changes, find) }
}
