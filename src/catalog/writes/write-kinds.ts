interface KindRules {
  /** Whether the write waits for earlier writes at this node. */
  readonly isQueued: boolean
  /** Whether it waits for writes at other nodes. Default: `isQueued`. */
  readonly takesTurn?: boolean
  /**
   * Set for writes that carry out what a person has already configured. They pass protections and freezes for this
   * reason, and reach every environment that inherits the settings they change.
   */
  readonly exemption?: { readonly because: 'emergency' | 'automatic' }
}

export type WriteKind =
  | 'change' // Any ordinary write.
  | 'switch-off' // A request that does nothing but turn flags off.
  | 'off-and-zero' // The same with a percentage of 0. That replaces the targeting, which another node may be editing.
  | 'preview' // A dry run. It gets every check, but cannot store anything.
  | 'alert' // A monitoring system stops a flag.
  | 'guard' // A guard stops a harmful rollout.
  | 'step' // A release takes a step that has waited for evidence. Unlike other automation, it waits out a freeze.
  | 'automation' // A bandit sets new weights, or a node suspends or resumes a release.
  | 'repair' // A node brings a flag into line with its stops or its new key after a merge.

export const writeKinds: Readonly<Record<WriteKind, KindRules>> = {
  change: { isQueued: true },
  'switch-off': { isQueued: false },
  'off-and-zero': { isQueued: false, takesTurn: true },
  preview: { isQueued: false },
  alert: { isQueued: false, exemption: { because: 'emergency' } },
  guard: { isQueued: false, exemption: { because: 'automatic' } },
  step: { isQueued: true, exemption: { because: 'automatic' } },
  repair: { isQueued: true, exemption: { because: 'automatic' } },
  automation: { isQueued: true, exemption: { because: 'automatic' } },
}

/** True if no person chose the targeting that a write stores. A plain switch-off changes it only to suspend a release. */
export function isAutomatic({
  kind,
  hold,
}: {
  readonly kind: WriteKind
  readonly hold?: boolean | undefined
}): boolean {
  return kind === 'step' || kind === 'automation' || (kind === 'switch-off' && !hold)
}
