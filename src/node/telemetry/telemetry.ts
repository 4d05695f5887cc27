import { isMainThread } from 'node:worker_threads'
import type { Logger } from 'pino'
import type { Config } from '../../config/config.ts'
import { unquoteTelemetry } from '../../config/environment.ts'
import type { EventExport } from './event-export.ts'
import type { Tracing } from './tracing.ts'

export type TelemetrySettings = Pick<Config, 'tracing' | 'eventPercent'>

/** The exports of one thread. Each worker has its own. */
export interface Telemetry {
  readonly tracing: Tracing | undefined
  readonly events: EventExport | undefined
  /** Sends the remaining spans and events. */
  stop(): Promise<unknown>
}

/** Starts the exports that the OTEL_ variables ask for. Loads the OpenTelemetry SDK only then. */
export async function startTelemetry(settings: TelemetrySettings, logger: Logger): Promise<Telemetry> {
  const { env } = process
  const percent = settings.eventPercent
  // A worker starts with a copy of the variables.
  if (isMainThread) unquoteTelemetry(env)
  const tracing = settings.tracing ? await (await import('./tracing.ts')).startTracing(env, logger) : undefined
  const events =
    percent > 0 ? await (await import('./event-export.ts')).startEventExport({ env, percent, logger }) : undefined
  return { tracing, events, stop: () => Promise.all([tracing?.stop(), events?.stop()]) }
}
