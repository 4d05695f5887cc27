import { setTimeout as delay } from 'node:timers/promises'
import type { Resource } from '@opentelemetry/resources'
import type { Logger } from 'pino'

/** The longest that the collector can delay a shutdown. */
const stopWithinMs = 5_000

/** Flushes to the collector. A failure is only logged, because it must not prevent shutdown. */
export async function shutDown(provider: { shutdown(): Promise<void> }, logger: Logger): Promise<void> {
  const sent = provider.shutdown().catch((error) => {
    logger.warn({ reason: String(error) }, 'the collector did not receive the last records')
  })
  await Promise.race([sent, delay(stopWithinMs, undefined, { ref: false })])
}

/** Routes warnings of OpenTelemetry, such as rejected records, to the node's log. */
export async function logDiagnostics(logger: Logger): Promise<void> {
  const { DiagLogLevel, diag } = await import('@opentelemetry/api')
  let last = ''
  // An exporter repeats its warning with every batch.
  const warn = (...parts: unknown[]) => {
    const detail = parts.map(String).join(' ')
    if (detail !== last) logger.warn({ detail }, 'opentelemetry reported a problem')
    last = detail
  }
  const ignore = () => undefined
  const options = { logLevel: DiagLogLevel.WARN, suppressOverrideMessage: true }
  diag.setLogger({ error: warn, warn, info: ignore, debug: ignore, verbose: ignore }, options)
}

/** Describes this service to collectors, from OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES. */
export async function detectResource(env: NodeJS.ProcessEnv, logger: Logger): Promise<Resource> {
  const { resourceFromAttributes } = await import('@opentelemetry/resources')
  const { OTEL_SERVICE_NAME: name, OTEL_RESOURCE_ATTRIBUTES: attributes = '' } = env
  return resourceFromAttributes({
    'service.name': 'flags-mesh',
    ...Object.fromEntries(attributes.split(',').flatMap((pair) => readPair(pair, logger))),
    ...(name && { 'service.name': name }),
  })
}

/** Parses a percent-encoded `name=value`. OpenTelemetry's own detector drops every pair if one is invalid. */
function readPair(pair: string, logger: Logger): [string, string][] {
  const split = pair.indexOf('=')
  const name = pair.slice(0, split).trim()
  const value = pair.slice(split + 1).trim()
  if (split < 0 || name === '' || value === '') return []
  try {
    return [[name, decodeURIComponent(value)]]
  } catch {
    logger.warn({ name }, 'invalid percent-encoding in OTEL_RESOURCE_ATTRIBUTES')
    return [[name, value]]
  }
}
