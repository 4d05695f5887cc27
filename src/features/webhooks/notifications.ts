import type { Warning } from '../../authoring/warnings/warning.ts'
import { proposalKeptMs } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { secrets } from '../../node/crypto.ts'
import type { WebhookNotification } from './message.ts'

interface ExpiredProposal {
  readonly id: string
  readonly stamp: string
  readonly author: { readonly name: string }
  readonly reason?: string | undefined
}

/** The message contains all of its properties. */
interface StaleFlag {
  readonly namespace: string
  readonly key: string
}

interface WaitingRelease {
  /** Identifies the present step. */
  readonly id: string
  readonly flag: { readonly namespace: string; readonly key: string }
  readonly environment: string
  readonly dueMs: number
  readonly lacks: readonly string[]
}

/** What other features know about events that happen without a write, and so have no entry in the audit log. */
export interface NotificationSources {
  expiredProposals?(): readonly ExpiredProposal[]
  /** The audit log only names the flags and segments that a proposal changes. */
  proposedChanges?(id: string): readonly ResourceChange[] | undefined
  warnOfDeletions?(changes: readonly ResourceChange[]): Steps<readonly Warning[]>
  waitingReleases?(nowMs: number): readonly WaitingRelease[]
  staleFlags?(): Promise<readonly StaleFlag[]>
}

const proposalDays = proposalKeptMs / 86_400_000

/** Returns an event for a proposal that expired, with the same id on all nodes. */
export function createExpiryNotification({ id, stamp, author, reason }: ExpiredProposal): WebhookNotification {
  const at = new Date(stampToWallMs(stamp) + proposalKeptMs).toISOString()
  const message = `It was not applied within ${proposalDays} days. ${author.name} proposed it${reason ? `: ${reason}` : '.'}`
  const data = { namespace: '', kind: 'proposal', key: id, change: 'expired', version: stamp, actor: 'schedule' }
  return {
    id: secrets.sha256(JSON.stringify(['proposal.expired', id, stamp])).slice(0, 32),
    at,
    body: JSON.stringify({ type: 'proposal.changed', timestamp: at, data: { ...data, reason: message } }),
  }
}

/** Returns an event for a stale flag. Its id is the same on all nodes for one month, so it is delivered once. */
export function createStaleNotification(flag: StaleFlag, nowMs: number): WebhookNotification {
  const at = new Date(nowMs).toISOString()
  const id = secrets.sha256(JSON.stringify(['flag.stale', flag.namespace, flag.key, at.slice(0, 7)])).slice(0, 32)
  return {
    id,
    at,
    scope: { namespaces: [flag.namespace] },
    body: JSON.stringify({ type: 'flag.stale', timestamp: at, data: flag }),
  }
}

/** Time after the interval of a step in which its last users can still be counted. */
const graceMs = 30_000

/** Returns a message for each release that waits longer than its interval. Each step has one id on all nodes. */
export function listWaitingNotifications(
  releases: readonly WaitingRelease[],
  nowMs: number,
): readonly WebhookNotification[] {
  const late = releases.filter(({ dueMs, lacks }) => lacks.length > 0 && dueMs + graceMs < nowMs)
  return late.map(({ id, flag: { namespace, key }, environment, dueMs, lacks }) => ({
    id: secrets.sha256(JSON.stringify(['release.waits', id])).slice(0, 32),
    at: new Date(dueMs).toISOString(),
    // Any environment can inherit the release of `default`.
    scope: { namespaces: [namespace], environments: environment === 'default' ? undefined : [environment] },
    body: JSON.stringify({ type: 'release.waits', data: { namespace, key, environment, summary: lacks } }),
  }))
}
