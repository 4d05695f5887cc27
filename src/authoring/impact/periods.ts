import type { Steps } from '../../base/pauses/steps.ts'
import { compileWindow, listWindowChanges } from '../../evaluation/compile/time/time-window.ts'
import type { Budget } from './budget.ts'
import type { FlagInputs } from './flag-inputs.ts'

/** The time between two scheduled steps. */
export interface Period {
  readonly startMs: number
  /** Infinity for the last one. */
  readonly endMs: number
}

export function listPeriods(inputs: readonly FlagInputs[], nowMs: number): readonly Period[] {
  const later = inputs.flatMap(({ stepsMs }) => stepsMs.filter((atMs) => atMs > nowMs))
  const starts = [nowMs, ...new Set(later)].sort((a, b) => a - b)
  return starts.map((startMs, index) => ({ startMs, endMs: starts[index + 1] ?? Number.POSITIVE_INFINITY }))
}

const halfYearMs = 182 * 86_400_000

/** Returns one time for each combination of open and closed weekly windows, in both summer and winter time. */
export function* pickTimes(
  inputs: readonly FlagInputs[],
  { startMs, endMs }: Period,
  budget: Budget,
): Steps<readonly number[]> {
  const windows = inputs.flatMap(({ conditions }) =>
    conditions.flatMap(({ condition }) => ('during' in condition ? condition.during : [])),
  )
  const tests = windows.map((window) => compileWindow(window))
  const identify = (atMs: number) => tests.map((isOpen) => isOpen(atMs)).join()
  const times = new Map([[identify(startMs), startMs]])
  const hasSeveralZones = new Set(windows.map(({ timeZone }) => timeZone)).size > 1
  for (const fromMs of hasSeveralZones ? [startMs, startMs + halfYearMs] : [startMs])
    for (const window of windows)
      for (const atMs of listWindowChanges(window, fromMs)) {
        if (atMs < endMs) times.getOrInsert(identify(atMs), atMs)
        // Converting a time to its zone is slow.
        if (budget.spend(20 * windows.length)) yield
      }
  return [...times.values()]
}
