import type { FastifyRequest } from 'fastify'
import { findImpact } from '../../authoring/impact/find-impact.ts'
import type { Impact } from '../../authoring/impact/impact.ts'
import { nodeTime } from '../../base/node-time.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import type { RouteServices } from '../services.ts'
import type { App } from '../types.ts'

declare module 'fastify' {
  interface FastifyRequest {
    /**
     * Returns who the changes affect, in the environments that the caller sees. Returns undefined unless the request
     * has `impact=true`. Never throws, because the write may already be stored.
     */
    reportImpact(changes: readonly ResourceChange[]): Promise<Impact | undefined>
  }
}

/** Adds `request.reportImpact`. Call it after `runWrite`, so that other writes do not wait for it. */
export function offerImpact(
  app: App,
  { catalog, reads, logger }: Pick<RouteServices, 'catalog' | 'reads' | 'logger'>,
): void {
  app.decorateRequest(
    'reportImpact',
    async function reportImpact(this: FastifyRequest, changes: readonly ResourceChange[]) {
      if (!(this.query as { readonly impact?: boolean }).impact) return undefined
      const { permissions } = this
      const steps = findImpact({
        stored: catalog.ruleset,
        changes,
        nowMs: nodeTime.wallMs(),
        includes: (scope) => permissions.seesScope(scope),
      })
      try {
        return await reads.impact.run(() => yieldEvery(steps), this)
      } catch (error) {
        if (!this.raw.socket.destroyed) logger.warn({ err: error }, 'failed to compute the impact of a change')
        return { complete: false, changes: [] }
      }
    },
  )
}
