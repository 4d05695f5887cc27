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
  | 'automation' // A release step, a bandit's new weights, or a repair after a merge.

export const writeKinds: Readonly<Record<WriteKind, KindRules>> = {
  change: { isQueued: true },
  'switch-off': { isQueued: false },
  'off-and-zero': { isQueued: false, takesTurn: true },
  preview: { isQueued: false },
  alert: { isQueued: false, exemption: { because: 'emergency' } },
  guard: { isQueued: false, exemption: { because: 'automatic' } },
  automation: { isQueued: true, exemption: { because: 'automatic' } },
}
