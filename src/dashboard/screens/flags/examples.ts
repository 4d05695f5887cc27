import { buildApiPath } from '../../api/client.ts'
import type { Flag } from '../../api/types.ts'
import { deleteFlags } from '../../state/bulk.ts'
import { declared, flags, isProduction } from '../../state/scope.ts'
import { showProblem } from '../../state/toast.ts'
import { showWritten } from '../../state/undo.ts'
import { write } from '../../state/writes.ts'
import { texts } from '../../texts.ts'

const t = texts.flags
/** The tag of all example flags. */
const tag = 'example'
const segment = 'example-testers'

const split = (on: number) => ({
  rollout: {
    weights: [
      { variation: 'on', weight: on * 100 },
      { variation: 'off', weight: 10_000 - on * 100 },
    ],
  },
})

/** One flag for each use: a release, testers, a rule, an experiment and a setting. */
const examples = {
  segments: [{ key: segment, description: 'Users who see features early', included: ['user-1', 'user-2'] }],
  flags: [
    { key: 'example.dark-mode', description: 'On for everyone', enabled: true },
    { key: 'example.new-checkout', description: 'On for 25% of users', enabled: true, fallthrough: split(25) },
    {
      key: 'example.beta-search',
      description: 'Only for testers',
      enabled: true,
      rules: [{ if: { segment }, serve: { variation: 'on' } }],
      fallthrough: { variation: 'off' },
    },
    {
      key: 'example.blue-button',
      description: 'An experiment that compares purchases',
      enabled: true,
      fallthrough: split(50),
      experiment: { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] },
    },
    {
      key: 'example.banner-text',
      description: 'A text that changes without a deployment',
      type: 'string',
      variations: { summer: 'Summer sale', winter: 'Winter sale' },
      offVariation: 'summer',
      fallthrough: { variation: 'winter' },
    },
  ].map((flag) => ({ ...flag, tags: [tag] })),
}

export function exampleFlags(): readonly Flag[] {
  return [...flags.value.values()].filter(({ tags }) => tags?.includes(tag))
}

export async function addExamples(): Promise<void> {
  try {
    const stages = declared.peek().filter((name) => !isProduction(name))
    const inStages = examples.flags.map(({ enabled = false, ...flag }) => ({
      ...flag,
      environments: Object.fromEntries(stages.map((name) => [name, { enabled }])),
    }))
    await write('', '/import', {
      method: 'POST',
      body: stages.length > 0 ? { ...examples, flags: inStages } : examples,
    })
    showWritten(t.examplesAdded)
  } catch (error) {
    showProblem(error)
  }
}

/** Removes the flags first, because they refer to the segment. */
export async function removeExamples(): Promise<void> {
  try {
    await deleteFlags(exampleFlags().map(({ key }) => key))
    await write(segment, buildApiPath('segments', segment), { method: 'DELETE' })
  } catch (error) {
    showProblem(error)
  }
}
