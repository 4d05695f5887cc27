import { z } from 'zod'
import { nodeTime } from '../../../base/node-time.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import type { AgentApi } from '../api.ts'
import { defineReadingTool, namespace } from '../tool.ts'

/** A flag in `GET /reports/stale`. */
interface StaleFlag {
  readonly namespace: string
  readonly key: string
  readonly reasons: readonly string[]
  /** The variation that all users received. */
  readonly variation?: string
  readonly lastEvaluatedAt: string | null
  readonly uncounted?: readonly string[]
}

const shownMax = 20
const dayMs = 86_400_000

export const findStaleFlags = defineReadingTool({
  name: 'find_stale_flags',
  title: 'Find flags to remove',
  description:
    'Returns flags that no longer decide anything, the texts to search for in the code, and the code to keep. Remove the code first, then the flag.',
  input: z.strictObject({ namespace }),
  list: 'flags',
  async read({ namespace }, api) {
    const report = await api.request({ method: 'GET', path: '/reports/stale', query: { namespace } })
    const stale = report.flags as readonly StaleFlag[]
    const shown = stale.slice(0, shownMax)
    const definitions = await fetchDefinitions(shown, api)
    const since = new Date(nodeTime.wallMs() - Number(report.days) * dayMs).toISOString()
    const none = `No flag was unused, or had the same value for all users, for ${report.days} days. Evaluations have been counted since countedSince.`
    return {
      total: stale.length,
      countedSince: report.countedSince,
      advice: stale.length === 0 ? none : undefined,
      flags: shown.map((flag) => {
        const { variation, ...rest } = flag
        const value = variation === undefined ? undefined : definitions.get(toFlagId(flag))?.variations[variation]
        return {
          ...rest,
          ...(value !== undefined && { value, sameForAllSince: since }),
          searchFor: spellings(flag.key),
          inCode: suggestCleanup(flag, value),
        }
      }),
    }
  },
})

function toFlagId({ namespace, key }: Pick<Flag, 'namespace' | 'key'>): string {
  return `${namespace}|${key}`
}

async function fetchDefinitions(stale: readonly StaleFlag[], api: AgentApi): Promise<ReadonlyMap<string, Flag>> {
  const byNamespace = Object.groupBy(stale, ({ namespace }) => namespace)
  const pages = await Promise.all(
    Object.entries(byNamespace).map(([namespace, flags = []]) => {
      const query = { namespace, keys: flags.map(({ key }) => key).join() }
      return api.request({ method: 'GET', path: '/flags', query })
    }),
  )
  return new Map(pages.flatMap(({ flags }) => (flags as Flag[]).map((flag) => [toFlagId(flag), flag])))
}

/** Returns a key as written in code: `new-checkout`, `newCheckout` and `NEW_CHECKOUT`. */
function spellings(key: string): string[] {
  const words = key.split(/[^A-Za-z0-9]+/).filter(Boolean)
  const camel = words.map((word, i) => (i === 0 ? word : word.charAt(0).toUpperCase() + word.slice(1))).join('')
  return [...new Set([key, camel, words.join('_').toUpperCase()])]
}

function suggestCleanup({ reasons, lastEvaluatedAt, uncounted }: StaleFlag, value: unknown): string {
  if (uncounted)
    return 'Some SDKs do not report what they read, so the counts are incomplete. Ask the owner before you remove any code.'
  if (value !== undefined)
    return `Keep the code for the value ${JSON.stringify(value)}. Delete the check and the code for other values.`
  if (reasons.includes('unused')) {
    const last =
      lastEvaluatedAt === null ? 'No application has requested the flag' : `The last request was at ${lastEvaluatedAt}`
    return `${last}. Delete code that still names it.`
  }
  return 'Users still get different values. Ask the owner which one to keep.'
}
