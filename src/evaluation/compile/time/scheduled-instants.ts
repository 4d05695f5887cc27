import { defaultEnvironment } from '../../model/effective-settings.ts'
import type { Condition, FlagDefinition, Rollout, SegmentDefinition, Serve } from '../../model/model.ts'
import { unleashClockOperators } from '../../model/names.ts'
import { walkConditions } from '../../model/walk-conditions.ts'
import { requireLibrary } from '../libraries.ts'
import { parseInstant } from './instant.ts'

/** An instant at which a flag or segment changes without a write. */
export interface ScheduledInstant {
  readonly atMs: number
  /**
   * The names of the affected registers, as in the audit log: `switch|default`. Empty for instants within a linear
   * ramp.
   */
  readonly registers: readonly string[]
}

/** A linear ramp reports a change for each percent of its duration, at most every 10 s. */
const rampParts = 100
const rampPartMsMin = 10_000

/**
 * Returns the times of a definition's scheduled changes in all environments, sorted and without duplicates. Skips
 * invalid dates. Recurring windows never end, so only their next changes after `nowMs` are included, if it is given.
 */
export function listScheduledInstants(
  definition: FlagDefinition | SegmentDefinition,
  nowMs?: number,
): readonly ScheduledInstant[] {
  const listWindowInstants = (conditions: readonly Condition[]) =>
    nowMs === undefined
      ? []
      : conditions.flatMap((condition) =>
          'during' in condition ? requireLibrary('timeWindows').listWindowChanges(condition.during, nowMs) : [],
        )
  const found = new Map<number, Set<string>>()
  function add(instants: Iterable<number>, register?: string): void {
    for (const atMs of instants) {
      if (!Number.isFinite(atMs)) continue
      const registers = found.get(atMs) ?? new Set()
      found.set(atMs, register === undefined ? registers : registers.add(register))
    }
  }
  if (!('variations' in definition)) {
    const conditions = walkConditions(definition)
    add([...inConditions(conditions), ...listWindowInstants(conditions)], 'segment')
  } else {
    const environments = Object.entries(definition.environments ?? {})
    for (const [environment, settings] of [[defaultEnvironment, definition] as const, ...environments]) {
      add(steps(settings.switchSchedule), `switch|${environment}`)
      const targeting = `targeting|${environment}`
      const conditions = walkConditions(settings)
      add(inConditions(conditions), targeting)
      add(listWindowInstants(conditions), targeting)
      for (const serve of [...(settings.rules ?? []).map((rule) => rule.serve), settings.fallthrough]) {
        add(inServe(serve), targeting)
        add(withinRamp(serve))
      }
    }
  }
  return [...found].map(([atMs, registers]) => ({ atMs, registers: [...registers] })).sort((a, b) => a.atMs - b.atMs)
}

/** Returns whether a definition has recurring windows, and so never runs out of scheduled changes. */
export function isRecurring(definition: FlagDefinition | SegmentDefinition): boolean {
  const environments = 'variations' in definition ? Object.values(definition.environments ?? {}) : []
  return [definition, ...environments].some((part) => walkConditions(part).some((condition) => 'during' in condition))
}

function steps(schedule: readonly { readonly at: string }[] = []): number[] {
  return schedule.map(({ at }) => parseInstant(at) ?? Number.NaN)
}

function inServe(serve: Serve | undefined): number[] {
  if (serve && 'jsonLogic' in serve) return [...requireLibrary('jsonLogic').instants(serve.jsonLogic)]
  return serve && 'rollout' in serve ? steps(serve.rollout.schedule) : []
}

function withinRamp(serve: Serve | undefined): number[] {
  const rollout: Partial<Rollout> = serve && 'rollout' in serve ? serve.rollout : {}
  if (rollout.curve !== 'linear') return []
  const stepsMs = steps(rollout.schedule)
  return stepsMs.flatMap((fromMs, index) => {
    const toMs = stepsMs[index + 1] ?? fromMs
    const partMs = Math.max(rampPartMsMin, Math.ceil((toMs - fromMs) / rampParts))
    const parts = Math.ceil((toMs - fromMs) / partMs) - 1
    return parts > 0 ? Array.from({ length: parts }, (_, part) => fromMs + (part + 1) * partMs) : []
  })
}

function* inConditions(conditions: readonly Condition[]): Iterable<number> {
  for (const condition of conditions) {
    if ('jsonLogic' in condition) yield* requireLibrary('jsonLogic').instants(condition.jsonLogic)
    if (!('op' in condition) || !unleashClockOperators.has(condition.op)) continue
    const [value] = condition.values ?? []
    const atMs = requireLibrary('foreign').parseLooseDate(value)
    // "After" starts to match one millisecond later.
    yield condition.op === 'unleash:DATE_AFTER' ? atMs + 1 : atMs
  }
}
