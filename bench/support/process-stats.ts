import { readdirSync, readFileSync } from 'node:fs'

/** Clock ticks of /proc per second: USER_HZ, 100 on every Linux that Node.js supports. */
const ticksPerSecond = 100

/** The statistics of a process from Linux. */
export interface ProcessStats {
  /** Processor time since its start, in milliseconds. */
  readonly cpuMs: number
  /** Resident memory including shared pages, in MB. */
  readonly rssMb: number
  /** Like `rssMb`, but each shared page is divided among its processes. */
  readonly pssMb: number
}

/** Reads the statistics of a process. Linux only. Throws if the process does not exist. */
export function statsOf(pid: number): ProcessStats {
  // The second field is the name in parentheses, which can contain any character.
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []
  const ticks = Number(fields[11]) + Number(fields[12])
  const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')
  const megabytes = (name: string) => Number(new RegExp(`^${name}: +(\\d+) kB`, 'm').exec(rollup)?.[1]) / 1024
  return { cpuMs: (ticks / ticksPerSecond) * 1_000, rssMb: megabytes('Rss'), pssMb: megabytes('Pss') }
}

/** Returns the processor time of the running threads of a process in microseconds. `cpuMs` has steps of 10 ms. */
export function cpuUsOf(pid: number): number {
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + threadUsOf(pid, Number(thread)), 0)
}

/** Does the same for one thread, by default the main thread. */
export function threadUsOf(pid: number, thread = pid): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1'), 10) / 1_000
}
