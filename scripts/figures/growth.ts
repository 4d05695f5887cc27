import growth from '../../bench/results/growth.json' with { type: 'json' }
import { count, megabytes, ms, tableOf } from './markdown.ts'

const { companies, sizing, liveKbPerFlag } = growth

/** What a node needs for a number of flags and clients. */
export function sizingTable(): string {
  const rows = Object.values(sizing).sort((a, b) => a.flags - b.flags || a.memoryMb - b.memoryMb)
  return tableOf([
    ['Flags', 'Stored size', 'Streams', 'Memory', 'Cores', 'Peak memory (RSS)', 'CPU time of a change', 'Capacity'],
    ...rows.map(({ flags, storedMb, clients, memoryMb, cores, peakMb, changeMs, full, ...row }) => [
      count(flags),
      megabytes(storedMb),
      'isNative' in row ? `${clients} TypeScript` : `${clients} of each kind`,
      megabytes(memoryMb),
      count(cores),
      megabytes(peakMb),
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
  'change, launchdarkly': 'For LaunchDarkly SDKs',
  'change, unleash': 'For Unleash SDKs',
  'change, flagd': 'For flagd providers',
  'change, all scopes': 'With an SDK in each namespace and environment',
  'poll, ofrep': 'An OFREP poll after a change in another environment',
  'one more user': 'One more user in a list',
  'first scrape': 'The first scrape',
  'past export': 'Exporting the oldest state',
  'search of the log': 'Searching the audit log',
  'inheriting environment': 'A new inheriting environment',
  'new environment': 'A new environment in which flags start off',
  'all flags off': 'Turning off all flags in one environment',
} satisfies Partial<Record<keyof typeof companies.usual.actions, string>>

const all = Object.keys(sizes).map((size) => companies[size as keyof typeof sizes])

/** Returns one cost of each action that has it, with ten times one size. */
function costTable(title: string, name: 'cpuMs' | 'turnMs' | 'bytes', format: (value: number) => string): string {
  const rows = Object.entries(actions).flatMap(([action, label]) => {
    const values = all.map((company) => {
      const cost: Partial<Record<typeof name, number>> = company.actions[action as keyof typeof actions]
      return cost[name]
    })
    return values.every((value) => value !== undefined) ? [[label, ...values.map(format)]] : []
  })
  return tableOf([[title, ...Object.values(sizes)], ...rows])
}

/** The costs with ten times one size. */
export function growthTables(): string {
  const whole = (value: number) => count(Math.round(value))
  return [
    costTable('CPU time in ms', 'cpuMs', whole),
    costTable('Longest event loop block in ms', 'turnMs', whole),
    costTable('KB per client', 'bytes', kilobytes),
    tableOf([
      ['Memory in MB', ...Object.values(sizes)],
      ['In use after a garbage collection', ...all.map(({ liveMb }) => whole(liveMb))],
    ]),
    `Each flag takes ${liveKbPerFlag} KB of this memory.`,
  ].join('\n\n')
}

function kilobytes(bytes: number): string {
  return bytes < 10_000 ? String(Math.round(bytes / 100) / 10) : count(Math.round(bytes / 1_000))
}
