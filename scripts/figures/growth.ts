import growth from '../../bench/results/growth.json' with { type: 'json' }
import { count, ms, tableOf } from './markdown.ts'

const { companies, sizing, liveKbPerFlag } = growth

/** What a node needs for a number of flags and clients. */
export function sizingTable(): string {
  const rows = Object.values(sizing).sort((a, b) => a.flags - b.flags || a.memoryMb - b.memoryMb)
  return tableOf([
    ['Flags; stored size', 'Streams', 'Memory; cores', 'Peak memory (RSS)', 'Processor time of a change', 'Full at'],
    ...rows.map(({ flags, storedMb, clients, memoryMb, cores, peakMb, changeMs, full, ...row }) => [
      `${count(flags)}; ${storedMb} MB`,
      'isNative' in row ? `${clients} of TypeScript` : `4 x ${clients}`,
      `${count(memoryMb)} MB; ${cores}`,
      `${count(peakMb)} MB`,
      ms(changeMs),
      `${count(full.flags)} flags`,
    ]),
  ])
}

const sizes = {
  usual: 'Usual',
  flags: 'Flags',
  environments: 'Environments',
  namespaces: 'Namespaces',
  segmentUsers: 'Users in a list',
  history: 'History',
  clients: 'Clients',
} satisfies Record<keyof typeof companies, string>

const actions = {
  'change, typescript': 'A change for TypeScript clients',
  'change, launchdarkly': 'For SDKs of LaunchDarkly',
  'change, unleash': 'For SDKs of Unleash',
  'change, flagd': 'For providers of flagd',
  'change, all scopes': 'With an SDK in each namespace and environment',
  'poll, ofrep': 'A poll of OFREP after a change in another environment',
  'one more user': 'One more user in a list',
  'first scrape': 'The first scrape',
  'past export': 'An export of the state before the history',
  'search of the log': 'A search of the audit log',
  'inheriting environment': 'A new environment that inherits',
  'new environment': 'A new environment in which flags start off',
  'all flags off': 'A switch-off of all flags in one environment',
} satisfies Partial<Record<keyof typeof companies.usual.actions, string>>

/** The costs with ten times one size. */
export function growthTable(): string {
  const all = Object.keys(sizes).map((size) => companies[size as keyof typeof sizes])
  const rows = Object.entries(actions).map(([action, label]) => [
    label,
    ...all.map((company) => {
      const cost: { cpuMs: number; turnMs: number; bytes?: number } = company.actions[action as keyof typeof actions]
      const times = [cost.cpuMs, cost.turnMs].map((value) => count(Math.round(value)))
      return [...times, ...(cost.bytes === undefined ? [] : [kilobytes(cost.bytes)])].join('; ')
    }),
  ])
  const memory = all.map(({ liveMb }) => `${Math.round(liveMb)} MB`)
  return tableOf([
    ['Processor ms; longest turn in ms; KB per client', ...Object.values(sizes)],
    ...rows,
    [`Memory in use, of which a flag takes ${liveKbPerFlag} KB`, ...memory],
  ])
}

function kilobytes(bytes: number): string {
  return bytes < 10_000 ? String(Math.round(bytes / 100) / 10) : count(Math.round(bytes / 1_000))
}
