import { SwimSimulation, type SwimSimulationOptions } from './swim-simulation.ts'

export interface OverloadReport {
  readonly deaths: number
  /** Received by each node per second of the overload. */
  readonly datagramsPerSecond: number
  /** From the end of the overload until all see each other as alive. Null if that takes longer than the deadline. */
  readonly recoveredMs: number | null
}

export interface OverloadOptions extends Omit<SwimSimulationOptions, 'slowness'> {
  /** The slowness of all processors during the overload, and after it. */
  readonly slowness: { readonly during: number; readonly after: number }
  readonly overloadMs: number
  readonly deadlineMs: number
}

/** Starts all nodes together on overloaded processors, as after a power cut, and then reduces the load. */
export function runOverload({ slowness, overloadMs, deadlineMs, ...options }: OverloadOptions): OverloadReport {
  const simulation = new SwimSimulation({ ...options, slowness: slowness.during })
  simulation.run(overloadMs)
  const datagramsPerSecond = Math.round((1_000 * simulation.network.counters.packets) / overloadMs / options.nodes)
  simulation.slowDown(slowness.after)
  const recoveredMs = timeToAgree(simulation, deadlineMs)
  return { deaths: simulation.deaths(), datagramsPerSecond, recoveredMs }
}

/** Returns the milliseconds until all views are correct, or null at the deadline. */
export function timeToAgree(simulation: SwimSimulation, deadlineMs: number): number | null {
  for (let tookMs = 0; tookMs <= deadlineMs; tookMs += 500) {
    if (simulation.isAgreed()) return tookMs
    simulation.run(500)
  }
  return null
}
