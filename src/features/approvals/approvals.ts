import type { Now } from '../../base/clock.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { Grants } from '../sign-in/grants.ts'
import type { Proposals } from './ports.ts'
import { createProposals } from './proposals.ts'
import { createProtections, type Protections } from './protections.ts'
import { ApprovalRequired, createWriteCheck } from './write-check.ts'

/** The replicated data of approvals. */
export interface Approvals {
  /** The environments whose changes require approval. */
  readonly protections: Protections
  readonly proposals: Proposals
}

/** Reads protections and proposals, and adds the policy that changes to protected environments need approval. */
export function createApprovals(catalog: Catalog, grants: Pick<Grants, 'resolveRights'>, now: () => Now): Approvals {
  const { ruleset, policies, registers } = catalog
  const protections = createProtections(catalog.table)
  const approvals = createWriteCheck(policies, protections)
  const proposals = createProposals({ ...registers, ruleset, approvals, protections, grants, now })
  policies.add({
    async onRejected(error) {
      if (error instanceof ApprovalRequired && error.options.propose)
        error.proposal = await proposals.propose(error.changes, error.options)
    },
  })
  return { protections, proposals }
}
