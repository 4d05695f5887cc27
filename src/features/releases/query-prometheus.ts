import { z } from 'zod'
import { metricQueryMsMax, metricResponseBytesMax } from '../../base/limits.ts'
import type { PrometheusServer } from '../../config/prometheus-settings.ts'
import type { MetricGuard } from '../../evaluation/model/model.ts'
import { judgeMetric, type MetricReading, pointEveryMs } from './model/metric-reading.ts'

const responseSchema = z.lazy(() => {
  const series = z.object({ values: z.array(z.tuple([z.number(), z.string()])) })
  return z.union([
    z.object({ status: z.literal('success'), data: z.object({ result: z.array(series).max(1) }) }),
    // These errors are about the query's text. Others can quote labels, so we do not pass them on.
    z.object({ errorType: z.literal('bad_data'), error: z.string() }),
  ])
})

const infinities: Readonly<Record<string, number>> = { '+Inf': Number.MAX_VALUE, '-Inf': -Number.MAX_VALUE }

export function failedReading(error: string): MetricReading {
  return { state: 'error', error, points: [] }
}

/** Reads `count` points of a query's worst series. Never rejects, and never reveals the URL, headers or labels. */
export async function queryPrometheus(
  { url, headers }: PrometheusServer,
  guard: MetricGuard,
  untilMs: number,
  count: number,
): Promise<MetricReading> {
  const endMs = untilMs - (untilMs % pointEveryMs)
  const body = new URLSearchParams({
    // The line break ends a trailing comment.
    query: `${guard.op.startsWith('>') ? 'max' : 'min'}(${guard.query}\n)`,
    start: String((endMs - (count - 1) * pointEveryMs) / 1_000),
    end: String(endMs / 1_000),
    step: String(pointEveryMs / 1_000),
    timeout: String(metricQueryMsMax / 1_000),
  })
  const signal = AbortSignal.timeout(metricQueryMsMax)
  try {
    const request = { method: 'POST', headers, body, signal, redirect: 'manual' } as const
    const response = await fetch(`${url}/api/v1/query_range`, request)
    const answer = responseSchema.safeParse(await readJson(response)).data
    if (!answer)
      return failedReading(`Prometheus returned ${response.ok ? 'an unexpected response' : `HTTP ${response.status}`}`)
    if ('error' in answer) return failedReading(`Prometheus rejected the query: ${answer.error.slice(0, 300)}`)
    const points = (answer.data.result[0]?.values ?? [])
      .map(([seconds, text]) => ({ atMs: seconds * 1_000, value: infinities[text] ?? Number(text) }))
      .filter(({ value }) => Number.isFinite(value))
    return judgeMetric(guard, points, endMs)
  } catch (error) {
    if (signal.aborted) return failedReading(`Prometheus did not respond within ${metricQueryMsMax / 1_000} seconds`)
    const code = (error as { readonly cause?: NodeJS.ErrnoException }).cause?.code
    return failedReading(`Prometheus is unreachable${code ? `: ${code}` : ''}`)
  }
}

/** Returns undefined if the body is too large, or is not JSON. */
async function readJson({ body }: Response): Promise<unknown> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body ?? []) {
    bytes += chunk.length
    if (bytes > metricResponseBytesMax) return undefined
    chunks.push(chunk)
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString())
  } catch {
    return undefined
  }
}
