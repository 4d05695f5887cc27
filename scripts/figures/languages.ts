import languages from '../../bench/results/languages.json' with { type: 'json' }
import { count, tableOf } from './markdown.ts'

const names = { flags: 'Flags', launchdarkly: 'LaunchDarkly', unleash: 'Unleash', growthbook: 'GrowthBook' } as const

/** Returns the time of an evaluation with the clients for Python, Go and Java, and with other SDKs. */
export function languagesTable(): string {
  const { python, go, java, javaTwoThreads, machine, loadBefore } = languages
  const columns: readonly { ns: Record<string, number>; ratio: number }[] = [python, go, java, javaTwoThreads]
  const rows = (Object.keys(names) as (keyof typeof names)[]).map((sdk) => [
    names[sdk],
    ...columns.map(({ ns }) => (ns[sdk] === undefined ? 'not measured' : `${count(ns[sdk])} ns`)),
  ])
  const ratios = ['Speedup over the next fastest SDK', ...columns.map(({ ratio }) => `${ratio} times`)]
  const head = ['SDK', 'Python', 'Go', 'Java', 'Java, two threads']
  return `${tableOf([head, ...rows, ratios])}\n\nMachine: ${machine}, load ${loadBefore}.`
}
