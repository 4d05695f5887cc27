import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'

/** The processes of one product. Their logs show what they see, so that the measurement costs them nothing. */
export interface Crowd {
  readonly name: string
  /** Starts all processes without waiting, and returns their ids. */
  start(): readonly number[]
  haveStarted(): boolean
  /** True if each process lists all others as members. */
  seeEachOther(): boolean
  /** Returns how often a process has declared a member dead. */
  deaths(): number
  stop(): void
}

export type LoggedEvent = { readonly type: 'started' } | { readonly type: 'up' | 'down'; readonly member: string }

export interface CrowdOptions {
  readonly name: string
  readonly count: number
  readonly spawn: (index: number) => ChildProcess
  /** Returns undefined for other lines, and for those about the process itself. */
  readonly parse: (line: string, index: number) => LoggedEvent | undefined
}

export function createCrowd({ name, count, spawn, parse }: CrowdOptions): Crowd {
  const children: ChildProcess[] = []
  const views = Array.from({ length: count }, () => new Set<string>())
  const started = new Set<number>()
  let deaths = 0

  function record(event: LoggedEvent | undefined, index: number): void {
    if (event?.type === 'started') started.add(index)
    else if (event?.type === 'up') views[index]?.add(event.member)
    else if (event && views[index]?.delete(event.member)) deaths++
  }

  function stop(): void {
    for (const child of children.splice(0)) child.kill('SIGKILL')
  }

  return {
    name,
    start() {
      process.once('exit', stop)
      for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
      return views.map((_, index) => {
        const child = spawn(index)
        children.push(child)
        for (const input of [child.stdout, child.stderr])
          if (input) createInterface({ input }).on('line', (line) => record(parse(line, index), index))
        return child.pid as number
      })
    },
    haveStarted: () => started.size === count,
    seeEachOther: () => views.every(({ size }) => size === count - 1),
    deaths: () => deaths,
    stop,
  }
}
