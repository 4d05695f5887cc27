import { type Random, randomFraction } from '../../src/base/random.ts'
import type { EventQueue } from './event-queue.ts'

type Callback = (...args: unknown[]) => void
type After = EventQueue['after']

/** The timer object that a library receives. It supports `clearTimeout` and `unref`. */
interface VirtualTimer {
  readonly unref: () => VirtualTimer
  isCleared: boolean
}

/**
 * Runs a function while the process's timers, monotonic clock and randomness are those of the simulation. `run` must be
 * synchronous, because the originals are restored when it returns. Its timers run when the queue steps within a later
 * call. `after` starts a timer, by default directly in the queue.
 */
export function inVirtualTime<T>(
  queue: EventQueue,
  random: Random,
  run: () => T,
  after: After = queue.after.bind(queue),
): T {
  const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = globalThis
  const timers = { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate }
  const now = performance.now
  const mathRandom = Math.random
  Object.assign(globalThis, virtualTimers(after))
  performance.now = () => queue.nowMs
  Math.random = () => randomFraction(random)
  try {
    return run()
  } finally {
    Object.assign(globalThis, timers)
    performance.now = now
    Math.random = mathRandom
  }
}

function virtualTimers(after: After) {
  const clear = (timer: VirtualTimer | undefined) => {
    if (timer !== undefined) timer.isCleared = true
  }
  const once = (callback: Callback, delayMs = 0, ...args: unknown[]) => {
    const timer = newTimer()
    after(delayMs, () => {
      if (!timer.isCleared) callback(...args)
    })
    return timer
  }
  const again = (callback: Callback, gapMs = 0, ...args: unknown[]) => {
    const timer = newTimer()
    const wait = () =>
      after(Math.max(1, gapMs), () => {
        if (timer.isCleared) return
        wait()
        callback(...args)
      })
    wait()
    return timer
  }
  const soon = (callback: Callback, ...args: unknown[]) => once(callback, 0, ...args)
  return {
    setTimeout: once,
    clearTimeout: clear,
    setInterval: again,
    clearInterval: clear,
    setImmediate: soon,
    clearImmediate: clear,
  }
}

function newTimer(): VirtualTimer {
  const timer: VirtualTimer = { isCleared: false, unref: () => timer }
  return timer
}
