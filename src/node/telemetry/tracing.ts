import type { SpanProcessor } from '@opentelemetry/sdk-trace-node'
import type { FastifyInstance } from 'fastify'
import type { Logger } from 'pino'
import { loggedUrl } from '../../http/server/logged-url.ts'
import { logDiagnostics, resourceOf, shutDown } from './otel-environment.ts'

/** Traces of requests on their way to a collector. */
export interface Tracing {
  /** Call before any route is registered. */
  instrument(app: FastifyInstance): Promise<void>
  /** Sends the remaining spans. */
  stop(): Promise<void>
}

/**
 * Reduces the errors of a span to their code, because a message can quote the request. The log has the stack of
 * internal errors.
 */
const withoutMessages: SpanProcessor = {
  onStart: () => undefined,
  onEnd({ status, events }) {
    delete status.message
    for (const event of events) event.attributes = { 'exception.type': event.attributes?.['exception.type'] }
  },
  forceFlush: async () => undefined,
  shutdown: async () => undefined,
}

/**
 * Loads the OpenTelemetry SDK for traces, which reads its own variables (`OTEL_EXPORTER_OTLP_ENDPOINT`,
 * `OTEL_TRACES_SAMPLER` …).
 */
export async function startTracing(env: NodeJS.ProcessEnv, logger: Logger): Promise<Tracing> {
  const [{ FastifyOtelInstrumentation }, sdk, { OTLPTraceExporter }, resource] = await Promise.all([
    import('@fastify/otel'),
    import('@opentelemetry/sdk-trace-node'),
    import('@opentelemetry/exporter-trace-otlp-http'),
    resourceOf(env, logger),
    logDiagnostics(logger),
  ])
  const spanProcessors = [withoutMessages, new sdk.BatchSpanProcessor(new OTLPTraceExporter())]
  const provider = new sdk.NodeTracerProvider({ resource, spanProcessors })
  provider.register()
  const instrumentation = new FastifyOtelInstrumentation({
    instrumentHooks: false,
    requestHook: (span, { url, routeOptions }) =>
      span.setAttribute('url.path', loggedUrl({ originalUrl: url, routeOptions })),
  })
  instrumentation.setTracerProvider(provider)
  return {
    instrument: async (app) => {
      await app.register(instrumentation.plugin())
    },
    stop: () => shutDown(provider, logger),
  }
}
