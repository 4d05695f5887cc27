import { joinWithAnd, pluralize } from '../../authoring/description/words.ts'

/** Recent changes, the audit log, conflicts and undo. */
export const changesTexts = {
  undoing: {
    reason: (change: string, at: string) => `Undo: ${change}, ${at}`,
    reasonAgain: (change: string, at: string) => `Reapply: ${change}, ${at}`,
    done: (key: string) => `Change undone: ${key}`,
    doneAgain: (key: string) => `Change reapplied: ${key}`,
  },

  entry: {
    all: 'View all',
    older: 'Older changes',
    redo: 'Reapply',
    at: (node: string) => `on ${node}`,
    more: (count: number) => `and ${count} more`,
    many: (count: number, isCut: boolean) => `Import: ${isCut ? 'at least ' : ''}${pluralize(count, 'change')}`,
    usersLeftOut: (count: number) => `${pluralize(count, 'more changed user')}`,
    lost: 'overwritten by a concurrent change',
    details: 'What changed',
    reasonAdded: 'Reason added',
    kinds: {
      segment: 'segment',
      key: 'API key',
      hook: 'webhook',
      grant: 'access of',
      session: 'sessions of',
      proposal: 'proposal for',
    } as Readonly<Record<string, string>>,
    granted: (claim: string, value: string, role: string) => `Access granted: ${claim} = ${value}, ${role}`,
    revoked: (claim: string, value: string, role: string) => `Access removed: ${claim} = ${value}, ${role}`,
  },

  now: {
    stops: 'Stopped flags',
    releases: 'Running and upcoming releases',
    proposals: 'Pending proposals',
    none: 'None in any namespace',
    showAll: (count: number) => `Show all ${count}`,
  },

  audit: {
    scope: 'Changes to show',
    reached: (environment: string) => `Reached ${environment}`,
    all: 'All changes',
    noneRecently: 'None of the latest changes match these filters',
    key: 'Flag, segment or key ID',
    actor: 'Changed by',
    from: 'From',
    to: 'To',
    verify: 'Verify log',
    intact: (entries: number) => `Verified ${pluralize(entries, 'change')}`,
    broken: 'Verification failed: the log was modified',
    emptyHeading: 'No changes match these filters',
    emptyText: 'The log shows recent changes from all nodes.',
  },

  conflicts: {
    what: 'Changes overwritten by a concurrent change',
    emptyHeading: 'No conflicts',
    emptyText:
      'If people change the same setting on two disconnected nodes, the later change wins. The earlier one is listed here.',
  },

  /** Writes that require approval, and their entries in the audit log. */
  proposals: {
    text: 'It takes effect in the protected environment once it is approved.',
    required: (count: number) => `Changes require ${pluralize(count, 'approval')}`,
    serves: (state: string, environment: string) => `${environment} is ${state}`,
    propose: 'Propose change',
    proposed: 'Change proposed',
    review: 'Review',
    fromProposal: 'from a proposal',
    approvedBy: (names: readonly string[]) => `approved by ${joinWithAnd(names)}`,
    because: {
      emergency: 'emergency, not approved',
      reviewed: 'reviewed elsewhere',
      automatic: 'automatic',
      unprotected: 'not approved, no longer protected',
    },
  },
} as const
