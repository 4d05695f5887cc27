import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { FlagsError } from '../../base/errors.ts'
import { readKeyId, readSecret } from '../../http/access/guard.ts'
import type { NodeView } from '../../http/ports.ts'
import type { App } from '../../http/types.ts'

/** The forms of generated API keys and their ids. Other secrets are older than their key here, or wrong. */
const keyPattern = /^(?:flags_[0-9a-f]{16}_[\w-]{43}|[0-9a-f]{16})$/
/** Milliseconds during which another node can have created an unknown key. */
const replicationMs = 60_000
/** Maximum unknown keys with their first use. Beyond it, the oldest are forgotten. */
const unknownKeysMax = 1_000

/**
 * After a 401, 403 or 404, LaunchDarkly's SDKs give up until their process restarts, but they retry a 503. So a node
 * returns 503 for a key that may not have replicated yet: during its first minute of use, and while the node is
 * isolated.
 */
export function makeSdksRetry(app: App, node: Pick<NodeView, 'isStale'>): void {
  /** Unknown keys -> first use in monotonic milliseconds. */
  const firstUses = new BoundedCache<string, number>(unknownKeysMax)

  function mayReplicate(secret: string): boolean {
    if (!keyPattern.test(secret)) return false
    const nowMs = performance.now()
    const firstMs = firstUses.get(secret) ?? nowMs
    firstUses.set(secret, firstMs)
    return nowMs - firstMs < replicationMs || node.isStale()
  }

  app.setErrorHandler((error, request) => {
    const secret = readSecret(request) ?? readKeyId(request)
    const isUnknown = error instanceof FlagsError && error.code === 'UNAUTHENTICATED'
    if (!isUnknown || secret === undefined || !mayReplicate(secret)) throw error
    throw new FlagsError('NOT_READY', 'The API key is unknown. Another node may have created it a moment ago.', {
      retryAfterSeconds: 1,
    })
  })
}
