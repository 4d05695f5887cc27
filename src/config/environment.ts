import { unquote } from './unquote.ts'

/** True if the OpenTelemetry variables name a collector and do not disable the signal. */
export function wantsExport(env: NodeJS.ProcessEnv, signal: 'TRACES' | 'LOGS'): boolean {
  const plain = (name: string) => unquote(env[name] ?? '')
  const endpoint = plain(`OTEL_EXPORTER_OTLP_${signal}_ENDPOINT`) || plain('OTEL_EXPORTER_OTLP_ENDPOINT')
  return endpoint !== '' && plain('OTEL_SDK_DISABLED') !== 'true' && plain(`OTEL_${signal}_EXPORTER`) !== 'none'
}

/** Removes quotes from the variables that the OpenTelemetry SDK reads from the process. */
export function unquoteTelemetry(env: NodeJS.ProcessEnv): void {
  for (const [name, text = ''] of Object.entries(env)) if (name.startsWith('OTEL_')) env[name] = unquote(text)
}
