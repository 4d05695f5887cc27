import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { largeCompany, type Sizes, usual } from './growth/company.ts'
import { type Costs, measureCosts } from './growth/costs.ts'
import { measureOperations } from './growth/operations.ts'
import { type Machine, measureSizing, type Sized } from './growth/sizing.ts'
import { keep, loadBefore, machine } from './support/report.ts'

/**
 * Multiplies one size of the usual company at a time by ten, and compares the costs. Then runs the companies of the
 * table for sizing under their memory limits, which needs Linux and root. `node bench/growth.ts flags 512` repeats only
 * these parts, and keeps the stored results of the others. The part `operations` calls every operation of the API.
 */
const grown = ['flags', 'environments', 'namespaces', 'segmentUsers', 'history', 'clients'] as const
const machines: readonly Machine[] = [
  { flags: 1_000, clients: 25, memoryMb: 256, cores: 1 },
  { flags: 10_000, clients: 25, memoryMb: 256, cores: 1, isNative: true },
  { flags: 10_000, clients: 25, memoryMb: 512, cores: 1 },
  { flags: 45_000, clients: 5, memoryMb: 2_048, cores: 2 },
]
const goals = { turnMs: 20, liveKbPerFlag: 8 }
/** Processor times vary by this much between runs. */
const noise = { factor: 1.5, ms: 5 }

interface Results {
  companies: Record<string, Costs>
  sizing: Record<string, Sized>
}

const parts = ['usual', 'operations', ...grown, ...machines.map(nameOf)]
const asked = process.argv.length > 2 ? process.argv.slice(2) : parts
if (asked.some((part) => !parts.includes(part))) throw new Error(`The parts are ${parts.join(', ')}.`)
const stored = join(import.meta.dirname, 'results/growth.json')
const { companies = {}, sizing = {} }: Partial<Results> = existsSync(stored)
  ? JSON.parse(readFileSync(stored, 'utf8'))
  : {}
const root = mkdtempSync(join(tmpdir(), 'flags-growth-'))
process.once('exit', () => rmSync(root, { recursive: true, force: true }))

for (const part of asked) {
  const folder = mkdtempSync(join(root, 'node-'))
  const small = machines.find((one) => nameOf(one) === part)
  if (small && process.getuid?.() !== 0) throw new Error(`The part ${part} needs root for its control group.`)
  if (part === 'operations') keep('operations', { company: largeCompany, blocked: await measureOperations(folder) })
  else if (small) {
    sizing[part] = await measureSizing(folder, small)
    console.log(sizing[part])
  } else {
    const size = grown.find((name) => name === part)
    const costs = await measureCosts(folder, size ? ({ ...usual, [size]: 10 * usual[size] } satisfies Sizes) : usual)
    companies[part] = costs
    console.log(`${part}: ${costs.liveMb} MB live`)
    console.table(costs.actions)
  }
}

if (asked.join() === 'operations') process.exit()

const liveKbPerFlag = (((companies.flags?.liveMb ?? 0) - (companies.usual?.liveMb ?? 0)) * 1024) / (9 * usual.flags)
const missed = [
  ...grown.flatMap(fasterThanTheJob),
  ...Object.entries(companies).flatMap(([name, { actions }]) =>
    Object.entries(actions).flatMap(([action, { turnMs }]) =>
      turnMs > goals.turnMs ? `${name}: ${action}: a turn of ${turnMs} ms` : [],
    ),
  ),
  ...(liveKbPerFlag > goals.liveKbPerFlag ? [`a flag keeps ${liveKbPerFlag.toFixed(1)} KB alive`] : []),
]
keep('growth', { usual, goals, liveKbPerFlag: Math.round(10 * liveKbPerFlag) / 10, companies, sizing, missed })
console.log([...missed, `${machine()}, load before ${loadBefore}`].join('\n'))
process.exit()

function nameOf({ memoryMb, isNative }: Machine): string {
  return `${memoryMb}${isNative ? '-native' : ''}`
}

/** Returns the costs that have grown by more than `factorOf` allows. */
function fasterThanTheJob(size: (typeof grown)[number]): readonly string[] {
  const [base, large] = [companies.usual, companies[size]]
  if (!base || !large) return []
  const ofActions = Object.entries(large.actions).flatMap(([action, { cpuMs, bytes = 0 }]) => {
    const { cpuMs: baseMs = 0, bytes: baseBytes = 0 } = base.actions[action] ?? {}
    const factor = factorOf(size, action)
    return [
      ...(cpuMs > factor * noise.factor * baseMs + noise.ms ? [`${action}: ${cpuMs} ms, not ${baseMs}`] : []),
      ...(bytes > factor * noise.factor * baseBytes ? [`${action}: ${bytes} bytes, not ${baseBytes}`] : []),
    ]
  })
  const ofMemory = large.liveMb > 10 * base.liveMb ? [`${large.liveMb} MB, not ${base.liveMb}`] : []
  return [...ofActions, ...ofMemory].map((text) => `${size}: ${text}`)
}

/** Returns the allowed factor for ten times a size. A change or a poll is the same job in a larger company. */
function factorOf(size: (typeof grown)[number], action: string): number {
  const hasMoreClients =
    action === 'change, all scopes' ? size === 'environments' || size === 'namespaces' : size === 'clients'
  // Each message of flagd contains all flags and lists.
  const isSameJob =
    /^(?:change|poll|one more user|inheriting)/.test(action) && action !== 'change, flagd' && !hasMoreClients
  return isSameJob ? 2 : 10
}
