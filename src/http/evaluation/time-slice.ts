import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { parseInstant } from '../../evaluation/compile/time/instant.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { viewInEnvironment } from '../../evaluation/model/environment-view.ts'
import type { Flag, Rollout, Serve } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/** A schedule that changes the responses of a flag. */
interface Course {
  readonly stepsMs: readonly number[]
  readonly linear: boolean
}

/** A rollout or a switch. */
interface Timed extends Pick<Rollout, 'curve'> {
  readonly schedule?: readonly { readonly at: string }[]
}

/** How time changes the responses of a set of flags. */
interface Motion {
  readonly courses: readonly Course[]
  /**
   * True if a flag can change at any time, not only on schedule: it compares instants with the clock, or assigns
   * variations at random.
   */
  readonly changesAnytime: boolean
}

/** Continuous changes, such as a linear ramp, are treated as constant for this long. */
const sliceMs = 1_000

/** How many environments' time dependence is cached, at about 200 bytes each. */
const knownMax = 2_000
/** Keyed by environment version, so that a change in one environment costs polls in another nothing. */
const known = new WeakMap<Ruleset, BoundedCache<string, Motion>>()

/**
 * Returns a function that names the current period in which time alone cannot change any result. All nodes use the same
 * name for a period, and '' if no result depends on time.
 */
export function createTimeSlicer(ruleset: Ruleset, namespace: string, environment: string): (nowMs: number) => string {
  const motions = known.getOrInsertComputed(ruleset, () => new BoundedCache(knownMax))
  // One write gives the same version to namespaces with the same keys.
  const version = `${namespace}|${ruleset.environment(namespace, environment)}|${ruleset.version(namespace, environment)}`
  let motion = motions.get(version)
  if (!motion) {
    const flags = ruleset.all(namespace, environment)
    const scheduled = flags
      .filter((flag) => flag.changesOnSchedule)
      .flatMap(({ key }) => ruleset.flag(namespace, key) ?? [])
    const courses = scheduled.flatMap((flag) => listCourses(flag, environment))
    motion = { courses, changesAnytime: flags.some((flag) => flag.changesAnytime) }
    motions.set(version, motion)
  }
  const { courses, changesAnytime } = motion
  if (courses.length === 0 && !changesAnytime) return () => ''
  return (nowMs) => {
    const positions = courses.map((course) => position(course, nowMs))
    return (changesAnytime ? [...positions, sliceIndex(nowMs)] : positions).join()
  }
}

function position({ stepsMs, linear }: Course, nowMs: number): string {
  const passed = stepsMs.filter((atMs) => atMs <= nowMs).length
  const moving = linear && passed > 0 && passed < stepsMs.length
  return moving ? `${passed}+${sliceIndex(nowMs)}` : String(passed)
}

function sliceIndex(nowMs: number): number {
  return Math.floor(nowMs / sliceMs)
}

function listCourses(flag: Flag, environment: string): Course[] {
  const { rules = [], fallthrough } = viewInEnvironment(flag, environment)
  const { switchSchedule } = getEffectiveSettings(flag, environment)
  const rollouts = [...rules.map((rule) => rule.serve), fallthrough].flatMap(listRollouts)
  return [...rollouts.map(toCourse), toCourse({ schedule: switchSchedule })].filter(
    (course) => course.stepsMs.length > 0,
  )
}

function listRollouts(serve: Serve | undefined): Rollout[] {
  return serve && 'rollout' in serve ? [serve.rollout] : []
}

function toCourse({ schedule = [], curve }: Timed): Course {
  const stepsMs = schedule.map((step) => parseInstant(step.at)).filter((ms) => ms !== undefined)
  return { stepsMs, linear: curve === 'linear' }
}
