import languages from '../../bench/results/languages.json' with { type: 'json' }
import { count, tableOf } from './markdown.ts'

const names = { flags: 'Flags', launchdarkly: 'LaunchDarkly', unleash: 'Unleash', growthbook: 'GrowthBook' } as const

/** Returns the time of an evaluation with the clients for Python and Go, and with other SDKs. */
export function languagesTable(): string {
  const { python, go, machine, loadBefore } = languages
  const rows = (Object.keys(names) as (keyof typeof names)[]).map((sdk) => [
    names[sdk],
    ...[python, go].map(({ ns }) => `${count(ns[sdk])} ns`),
  ])
  const ratios = ['Speed of Flags compared with the fastest other SDK', `${python.ratio} times`, `${go.ratio} times`]
  return `${tableOf([['SDK', 'Python', 'Go'], ...rows, ratios])}\n\nMachine: ${machine}, load ${loadBefore}.`
}
