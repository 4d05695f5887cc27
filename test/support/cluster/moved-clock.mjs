// Preloaded into a node. Adds the milliseconds in the file MOVED_CLOCK to its wall clock, so that all nodes move
// together. A move also ends the timers for rare work, such as the hourly expiry.
import { readFileSync } from 'node:fs'

const rareMs = 45_000
const real = { now: Date.now, setTimeout, setInterval, clearTimeout }
const rare = new Map()
const read = () => Number(readFileSync(process.env.MOVED_CLOCK, 'utf8'))
let [offsetMs, readAtMs] = [read(), 0]

function runRareTimers() {
  for (const [timer, { run, repeats }] of [...rare]) {
    if (!rare.has(timer)) continue
    if (!repeats) clearTimeout(timer)
    run()
  }
}

Date.now = () => {
  const [nowMs, before] = [real.now(), offsetMs]
  if (nowMs !== readAtMs) [offsetMs, readAtMs] = [read(), nowMs]
  if (offsetMs !== before) setImmediate(runRareTimers)
  return nowMs + offsetMs
}

function watched(start, repeats) {
  return (callback, ms, ...args) => {
    if (!(ms >= rareMs)) return start(callback, ms, ...args)
    const run = () => {
      if (!repeats) rare.delete(timer)
      callback(...args)
    }
    const timer = start(run, ms)
    rare.set(timer, { run, repeats })
    return timer
  }
}

globalThis.setTimeout = watched(real.setTimeout, false)
globalThis.setInterval = watched(real.setInterval, true)
globalThis.clearTimeout = (timer) => {
  rare.delete(timer)
  real.clearTimeout(timer)
}
globalThis.clearInterval = clearTimeout
