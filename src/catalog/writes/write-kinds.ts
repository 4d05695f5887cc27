interface KindRules {
  /** Whether the write waits for the node's turn and for earlier writes. */
  readonly isQueued: boolean
  /**
   * Set for writes that carry out what a person has already configured. They pass protections and freezes for this
   * reason, and reach every environment that inherits the settings they change.
   */
  readonly exemption?: { readonly because: 'emergency' | 'automatic' }
}

export type WriteKind =
  | 'change' // Any ordinary write.
  | 'switch-off' // A request that does nothing but turn flags off.
  | 'preview' // A dry run. It gets every check, but cannot store anything.
  | 'alert' // A monitoring system stops a flag.
  | 'guard' // A guard stops a harmful rollout.
  | 'automation' // A release step, a bandit's new weights, or a repair after a merge.

export const writeKinds: Readonly<Record<WriteKind, KindRules>> = {
  change: { isQueued: true },
  'switch-off': { isQueued: false },
  preview: { isQueued: false },
  alert: { isQueued: false, exemption: { because: 'emergency' } },
  guard: { isQueued: false, exemption: { because: 'automatic' } },
  automation: { isQueued: true, exemption: { because: 'automatic' } },
}
