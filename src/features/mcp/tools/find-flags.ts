import { z } from 'zod'
import { describeSettings } from '../../../authoring/description/settings-text.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { defineReadingTool, namespace } from '../tool.ts'

const shownMax = 20

export const findFlags = defineReadingTool({
  name: 'find_flags',
  title: 'Find flags',
  description: 'Finds flags by words in key, name, description, owner and tags. Without words, lists all.',
  input: z.strictObject({ words: z.string().optional(), namespace }),
  list: 'flags',
  async read({ words = '', namespace }, api) {
    const query = { namespace, words, limit: String(shownMax) }
    const { flags, total } = await api.request({ method: 'GET', path: '/flags', query })
    const { flags: used } = await api.request({ method: 'GET', path: '/usage', query: { namespace, hours: '1' } })
    const lastUses = new Map((used as Usage[]).map(({ key, lastEvaluatedAt }) => [key, lastEvaluatedAt]))
    const shown = (flags as readonly Flag[]).map((flag) => ({
      key: flag.key,
      name: flag.name,
      description: flag.description?.slice(0, 200),
      owner: flag.owner,
      state: describeStates(flag),
      lastEvaluatedAt: lastUses.get(flag.key) ?? null,
    }))
    if (shown.length === 0)
      return {
        total,
        advice: `Searched only ${namespace ? `the namespace ${namespace}` : 'your default namespace'}. Set namespace to search another.`,
        flags: shown,
      }
    const advice = Number(total) > shown.length ? 'Add words to see the others.' : undefined
    return { total, advice, flags: shown }
  },
})

interface Usage {
  readonly key: string
  readonly lastEvaluatedAt: string | null
}

function describeStates(flag: Flag): Record<string, string> {
  const environments = ['default', ...Object.keys(flag.environments ?? {})]
  return Object.fromEntries(environments.map((name) => [name, describeSettings(flag, name, clusterNow())]))
}
