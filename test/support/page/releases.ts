import { until } from '../cluster/until.ts'
import type { PageMesh } from './page-mesh.ts'

const share = (percentage: number) => [
  { variation: 'on', weight: percentage * 100 },
  { variation: 'off', weight: 10_000 - percentage * 100 },
]

/** Starts two guarded releases in the production of the shop, and waits until a guard has stopped `express-pay`. */
export async function startReleases(mesh: PageMesh): Promise<void> {
  await release(mesh, 'gift-cards', { steps: [5, 25, 50, 100], event: 'error', failing: { on: 0, off: 1 } })
  await release(mesh, 'express-pay', { steps: [25, 50, 100], event: 'payment-failed', failing: { on: 23, off: 3 } })
  await until('a guard stops express-pay', async () => {
    const { stops } = (await mesh.call(0, 'GET', '/stops?key=express-pay&held=true')) as { stops: readonly object[] }
    return stops[0] ?? null
  })
}

interface Release {
  readonly steps: readonly number[]
  readonly event: string
  /** The percentage of the users with the event, by variation. */
  readonly failing: Readonly<Record<string, number>>
}

async function release(mesh: PageMesh, flagKey: string, { steps: [first = 0, ...later], event, failing }: Release) {
  const scope = '?environment=production'
  const schedule = later.map((step, index) => ({
    at: new Date(Date.now() + (index + 1) * 3_600_000).toISOString(),
    weights: share(step),
  }))
  const guards = [JSON.parse(`{"event": "${event}", "against": "off", "then": "off"}`)]
  const fallthrough = { rollout: { weights: share(first), schedule, guards } }
  await mesh.call(0, 'PATCH', `/flags/${flagKey}${scope}`, { enabled: true, fallthrough })
  // A guard needs 200 users with each variation.
  for (let start = 0; start * first < 25_000; start += 100) {
    const contexts = Array.from({ length: 100 }, (_, index) => ({ targetingKey: `user-${start + index}` }))
    const requests = contexts.map((context) => ({ flagKey, context }))
    const { results } = (await mesh.call(0, 'POST', `/evaluate/batch${scope}`, { requests })) as {
      results: readonly { readonly variation: string }[]
    }
    const failed = contexts.filter((_, index) => index < (failing[results[index]?.variation ?? ''] ?? 0))
    if (failed.length > 0)
      await mesh.call(0, 'POST', `/track${scope}`, { events: failed.map((context) => ({ event, context })) })
  }
}
