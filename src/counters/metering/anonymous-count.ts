import type { Scope } from '../../base/scope.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'

/** Request counts for vendors' browser and mobile SDKs. Plain data, so that worker threads can pass it on. */
export interface AnonymousCount {
  all: number
  /** Those without a user. */
  anonymous: number
  /** True if the last request without a user had a session, as those of Unleash's SDKs have. */
  hasSessions: boolean
}

export interface AnonymousCounter {
  add(scope: Scope, count: Readonly<AnonymousCount>, nowMs: number): void
}

export function noRequests(): AnonymousCount {
  return { all: 0, anonymous: 0, hasSessions: false }
}

/** Returns the count of one request. */
export function toAnonymousCount({ targetingKey, sessionId }: EvaluationContext): AnonymousCount {
  return { all: 1, anonymous: targetingKey === undefined ? 1 : 0, hasSessions: sessionId !== undefined }
}

export function addCount(sum: AnonymousCount, { all, anonymous, hasSessions }: Readonly<AnonymousCount>): void {
  sum.all += all
  sum.anonymous += anonymous
  if (anonymous > 0) sum.hasSessions = hasSessions
}
