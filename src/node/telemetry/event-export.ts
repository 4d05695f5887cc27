import { AsyncLocalStorage } from 'node:async_hooks'
import type { LogRecordExporter } from '@opentelemetry/sdk-logs'
import type { Logger } from 'pino'
import manifest from '../../../package.json' with { type: 'json' }
import { murmur32 } from '../../base/hashing/hash.ts'
import type { EventSink } from '../../http/ports.ts'
import { detectResource, logDiagnostics, shutDown } from './otel-environment.ts'

/** Events buffered per thread. Any more are dropped and counted. */
const queueMax = 10_000
const batchMax = 1_000
/** Default of OTEL_EXPORTER_OTLP_TIMEOUT for a batch and its retries. Collectors can request pauses of up to 30 s. */
const timeoutMs = 60_000
/** Keeps the sample independent of the buckets that decide variations. */
const sampleSeed = 7_919

/** Events since the start. */
export type EventCounters = Record<'sent' | 'dropped', number>

export interface EventExport extends EventSink {
  /** The main thread adds those of its workers. */
  readonly counters: EventCounters
  /** Sends the remaining events. */
  stop(): Promise<void>
}

export interface EventExportOptions {
  readonly env: NodeJS.ProcessEnv
  /** Percentage of subjects whose events are exported: the same subjects at every node and for every flag. */
  readonly percent: number
  readonly logger: Logger
}

/** Exports evaluations and outcomes as log events with OpenTelemetry. Requests never wait for the collector. */
export async function startEventExport({ env, percent, logger }: EventExportOptions): Promise<EventExport> {
  const [{ ROOT_CONTEXT, context, trace }, { parseTraceParent }, sdk, { OTLPLogExporter }, resource] =
    await Promise.all([
      import('@opentelemetry/api'),
      import('@opentelemetry/core'),
      import('@opentelemetry/sdk-logs'),
      import('@opentelemetry/exporter-logs-otlp-http'),
      detectResource(env, logger),
      logDiagnostics(logger),
    ])
  const counters = { sent: 0, dropped: 0 }
  let queued = 0
  function onExported(count: number, result: keyof EventCounters): void {
    queued -= count
    counters[result] += count
  }
  const hasTimeout = env.OTEL_EXPORTER_OTLP_LOGS_TIMEOUT || env.OTEL_EXPORTER_OTLP_TIMEOUT
  const otlp = new OTLPLogExporter(hasTimeout ? {} : { timeoutMillis: timeoutMs })
  const processor = new sdk.BatchLogRecordProcessor({
    exporter: counting(otlp, onExported, logger.child({ url: collectorUrl(env) })),
    maxQueueSize: queueMax,
    maxExportBatchSize: batchMax,
    // The exporter has its own timeout.
    exportTimeoutMillis: 2 ** 31 - 1,
  })
  const provider = new sdk.LoggerProvider({ resource, processors: [processor] })
  const events = provider.getLogger('flags-mesh', manifest.version)
  const traceParents = new AsyncLocalStorage<string | undefined>()

  function emit(
    eventName: string,
    { subject, nowMs }: { readonly subject: string | undefined; readonly nowMs: number },
    attributes: Readonly<Record<string, string | number | undefined>>,
  ): void {
    if (percent < 100 && murmur32(subject ?? '', sampleSeed) % 100 >= percent) return
    if (queued >= queueMax) {
      counters.dropped++
      return
    }
    queued++
    const parent = parseTraceParent(traceParents.getStore() ?? '')
    const active = context.active()
    const all = { ...attributes, 'feature_flag.context.id': subject, 'feature_flag.provider.name': 'flags-mesh' }
    events.emit({
      eventName,
      timestamp: nowMs,
      severityNumber: 9,
      attributes: Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)),
      // With tracing, the span of this request, else the span of its client.
      context: trace.getSpanContext(active) || !parent ? active : trace.setSpanContext(ROOT_CONTEXT, parent),
    })
  }

  return {
    counters,
    withinRequest: (headers, work) => traceParents.run(headers.traceparent?.toString(), work),

    evaluated({ namespace, environment, key, version, variation, reason, errorCode, ...event }) {
      emit('feature_flag.evaluation', event, {
        'feature_flag.key': key,
        'feature_flag.result.variant': variation,
        'feature_flag.result.reason': reason.toLowerCase(),
        'error.type': errorCode?.toLowerCase(),
        'feature_flag.set.id': `${namespace}/${environment}`,
        'feature_flag.version': version,
      })
    },

    tracked({ namespace, environment, event: name, value, ...event }) {
      emit('feature_flag.outcome', event, {
        'feature_flag.outcome.name': name,
        'feature_flag.outcome.value': value,
        'feature_flag.set.id': `${namespace}/${environment}`,
      })
    },

    stop: () => shutDown(provider, logger),
  }
}

function collectorUrl(env: NodeJS.ProcessEnv): string {
  const { OTEL_EXPORTER_OTLP_LOGS_ENDPOINT: url, OTEL_EXPORTER_OTLP_ENDPOINT: endpoint = '' } = env
  return url || `${endpoint.replace(/\/$/, '')}/v1/logs`
}

/** Counts exported events, and logs when the collector fails and when it recovers. */
function counting(
  exporter: LogRecordExporter,
  onExported: (count: number, result: keyof EventCounters) => void,
  logger: Logger,
): LogRecordExporter {
  let isFailing = false
  return {
    export(records, done) {
      exporter.export(records, ({ code, error }) => {
        // The codes are 0 for success and 1 for a failure.
        const hasFailed = code !== 0
        onExported(records.length, hasFailed ? 'dropped' : 'sent')
        if (hasFailed && !isFailing) logger.warn({ reason: String(error) }, 'failed to export events')
        if (!hasFailed && isFailing) logger.info('event export recovered')
        isFailing = hasFailed
        // The SDK would log each failure once more.
        done({ code: 0 })
      })
    },
    forceFlush: () => exporter.forceFlush(),
    shutdown: () => exporter.shutdown(),
  }
}
