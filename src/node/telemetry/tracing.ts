import type { Tracer } from '@opentelemetry/api'
import type { SpanProcessor } from '@opentelemetry/sdk-trace-node'
import type { Logger } from 'pino'
import type { TraceFastRequest } from '../../http/fast-path/fast-router.ts'
import { redactUrl } from '../../http/server/redact-url.ts'
import type { AppDeps } from '../../http/shared-deps.ts'
import { withoutPrefix } from '../../http/transport/url-prefix.ts'
import { detectResource, logDiagnostics, shutDown } from './otel-environment.ts'

/** Traces of requests on their way to a collector. */
export interface Tracing {
  readonly hooks: Pick<AppDeps, 'instrument' | 'traceFastRequest'>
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
  const [api, { FastifyOtelInstrumentation }, sdk, { OTLPTraceExporter }, resource] = await Promise.all([
    import('@opentelemetry/api'),
    import('@fastify/otel'),
    import('@opentelemetry/sdk-trace-node'),
    import('@opentelemetry/exporter-trace-otlp-http'),
    detectResource(env, logger),
    logDiagnostics(logger),
  ])
  const spanProcessors = [withoutMessages, new sdk.BatchSpanProcessor(new OTLPTraceExporter())]
  const provider = new sdk.NodeTracerProvider({ resource, spanProcessors })
  provider.register()
  const instrumentation = new FastifyOtelInstrumentation({
    instrumentHooks: false,
    requestHook: (span, { url, routeOptions }) =>
      span.setAttribute('url.path', redactUrl({ originalUrl: url, routeOptions })),
  })
  instrumentation.setTracerProvider(provider)
  return {
    hooks: {
      async instrument(app) {
        await app.register(instrumentation.plugin())
      },
      traceFastRequest: fastTracing(
        api,
        provider.getTracer(instrumentation.instrumentationName, instrumentation.instrumentationVersion),
      ),
    },
    stop: () => shutDown(provider, logger),
  }
}

/** Creates the same `request` span as the Fastify plugin. Unsampled requests get no attributes. */
function fastTracing(api: typeof import('@opentelemetry/api'), tracer: Tracer): TraceFastRequest {
  const { context, propagation, trace, ROOT_CONTEXT } = api
  const options = { kind: api.SpanKind.SERVER }
  return ({ route, url, headers }, answer) => {
    const parent = headers.traceparent === undefined ? ROOT_CONTEXT : propagation.extract(ROOT_CONTEXT, headers)
    const span = tracer.startSpan('request', options, parent)
    if (!span.isRecording()) return answer()
    const response = context.with(trace.setSpan(parent, span), answer)
    if (!response) return undefined
    span.setAttributes({
      'fastify.root': '@fastify/otel',
      'http.request.method': route.method,
      'url.path': redactUrl({ originalUrl: withoutPrefix(url), routeOptions: route }),
      'http.route': route.url,
      'http.response.status_code': response.status,
    })
    span.end()
    return response
  }
}
