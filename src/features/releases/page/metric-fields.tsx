import { useEffect, useState } from 'preact/hooks'
import { metricGuardsMax } from '../../../base/limits.ts'
import { callApi } from '../../../dashboard/api/client.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { now } from '../../../dashboard/components/format.ts'
import { namespace } from '../../../dashboard/state/scope.ts'
import { type MetricReading, type MetricStatus, reviewPreview } from '../model/metric-reading.ts'
import { parseMetricGuard } from '../model/parse-metric-guard.ts'
import { MetricChart } from './metric-chart.tsx'
import { metricTexts as t } from './texts.ts'

const debounceMs = 500

type Preview = ReturnType<typeof reviewPreview> & { readonly status?: MetricStatus }

/** Tries the typed conditions against Prometheus, and keeps the results current while the dialog is open. */
export function useMetricPreviews(conditions: readonly string[]) {
  const [previews, setPreviews] = useState<ReadonlyMap<string, Preview>>(new Map())
  const filled = conditions.filter((text) => text.trim() !== '')
  useEffect(() => {
    const timer = setTimeout(() => {
      for (const text of filled)
        void loadPreview(text).then((preview) => setPreviews((known) => new Map(known).set(text, preview)))
    }, debounceMs)
    return () => clearTimeout(timer)
  }, [JSON.stringify(filled), now.value])
  return {
    previews,
    stopIf: filled.map(parseMetricGuard).filter((guard) => typeof guard !== 'string'),
    areMetricsReady: filled.every((text) => previews.has(text) && !previews.get(text)?.refusal),
  }
}

async function loadPreview(text: string): Promise<Preview> {
  const guard = parseMetricGuard(text)
  if (typeof guard === 'string') return { refusal: guard }
  try {
    const options = { method: 'POST', query: { namespace: namespace.peek() }, body: guard, warnings: 'caller' } as const
    const status = { ...guard, ...(await callApi<MetricReading>('/guards/preview', options)).body }
    return { status, ...reviewPreview(status) }
  } catch (error) {
    return { refusal: (error as Error).message }
  }
}

interface MetricFieldsProps {
  readonly conditions: readonly string[]
  readonly previews: ReadonlyMap<string, Preview>
  readonly onChange: (conditions: readonly string[]) => void
}

/** A field for each metric guard, with a chart of its last hour. Clearing a field removes the guard. */
export function MetricFields({ conditions, previews, onChange }: MetricFieldsProps) {
  const fields = conditions.length > 0 ? conditions : ['']
  return (
    <>
      {fields.map((text, index) => {
        const { status, refusal, warning } = previews.get(text) ?? {}
        return (
          <>
            <label class="field">
              <span>{index === 0 ? t.condition : t.otherCondition}</span>
              <textarea
                class="input mono"
                rows={text.length > 40 || text.includes('\n') ? 4 : 1}
                spellcheck={false}
                placeholder={t.example}
                value={text}
                aria-invalid={refusal !== undefined}
                onInput={(event) => onChange(fields.with(index, event.currentTarget.value))}
              />
            </label>
            {text.trim() !== '' && !previews.has(text) && <p class="quiet">{t.checking}</p>}
            {status && status.points.length > 0 && <MetricChart status={status} title={t.lastHour} />}
            {warning && <p class="note">{warning}</p>}
            {refusal && (
              <p class="err" role="alert">
                {refusal}
              </p>
            )}
          </>
        )
      })}
      {!fields.includes('') && fields.length < metricGuardsMax && (
        <div>
          <Button look="ghost" icon="plus" onClick={() => onChange([...fields, ''])}>
            {t.add}
          </Button>
        </div>
      )}
    </>
  )
}
