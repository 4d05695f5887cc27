import { useEffect, useMemo, useState } from 'preact/hooks'
import { formatWarnings } from '../../authoring/description/format-warning.ts'
import { describeImpact } from '../../authoring/impact/describe-impact.ts'
import type { Impact } from '../../authoring/impact/impact.ts'
import type { Warning } from '../../authoring/warnings/warning.ts'
import { callApi, type Options } from '../api/client.ts'
import { formatExactTime } from '../components/format.ts'
import { ErrorMessage } from '../components/states.tsx'
import { namespace } from '../state/scope.ts'
import { findPatchEnvironment } from '../state/writes.ts'
import { texts } from '../texts.ts'

/** Says who gains and who loses. */
export function ImpactList({ impact }: { readonly impact: Impact }) {
  const { sections, summary } = useMemo(() => describeImpact(impact, formatExactTime), [impact])
  return (
    <div class="impact">
      {sections.map(({ title, lines }) => (
        <div>
          <b>{title}</b>
          <ul>
            {lines.map(({ effect, text }) => (
              <li data-effect={effect}>{text}</li>
            ))}
          </ul>
        </div>
      ))}
      {summary && <p>{summary}</p>}
    </div>
  )
}

interface PreviewProps extends Pick<Options, 'method' | 'query' | 'body' | 'headers'> {
  readonly path: string
  /** True if the caller already shows the change's errors and warnings. */
  readonly isBrief?: boolean
  /** The kind of warning that even a brief preview shows. */
  readonly alwaysShown?: Warning['code']
}

interface DryRun {
  /** The request that this is the result of. */
  readonly id: string
  readonly impact?: Impact
  readonly warnings?: readonly Warning[]
  readonly error?: Error
}

/** Milliseconds without input before another dry run. */
const restMs = 200

/** Shows the impact of a write by sending it as a dry run. It never keeps the user from going ahead. */
export function ImpactPreview({ path, method, query, body, headers, isBrief, alwaysShown }: PreviewProps) {
  const [result, setResult] = useState<DryRun>()
  const text = useMemo(() => (typeof body === 'string' ? body : JSON.stringify(body)), [body])
  const dryQuery = { namespace: namespace.value, ...query, dryRun: 'true', impact: 'true' }
  const id = JSON.stringify([path, dryQuery]) + text

  useEffect(() => {
    const controller = new AbortController()
    const { signal } = controller
    async function send(): Promise<void> {
      const options = { method, headers, query: dryQuery, body: text, signal, warnings: 'caller' } as const
      const found = await callApi<DryRun>(path, options).then(
        ({ body: { impact, warnings } }) => ({ impact, warnings }),
        (error: Error) => ({ error }),
      )
      if (!signal.aborted) setResult({ id, ...found })
    }
    const timer = setTimeout(send, result ? restMs : 0)
    return () => {
      clearTimeout(timer)
      controller.abort()
    }
  }, [id])

  const { impact, warnings = [], error } = result ?? {}
  const shownWarnings = warnings.filter(({ code }) => !isBrief || code === alwaysShown)
  return (
    <section
      class="preview"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: A long impact scrolls, which must work with the keyboard.
      tabIndex={0}
      aria-label={texts.impact.heading}
      aria-live="polite"
      aria-busy={result?.id !== id}
    >
      {!result && <p class="quiet">{texts.impact.checking}</p>}
      {error && <p class="quiet">{texts.notLoaded.preview}</p>}
      {error && !isBrief && <ErrorMessage problem={error} />}
      {impact && <ImpactList impact={impact} />}
      {formatWarnings(shownWarnings).map((warning) => (
        <p class="note">{warning}</p>
      ))}
    </section>
  )
}

interface PatchPreviewProps extends Pick<PreviewProps, 'query' | 'isBrief' | 'alwaysShown'> {
  /** A merge patch for each flag. Null deletes it. */
  readonly patches: Readonly<Record<string, object | null>>
}

export function PatchPreview({ patches, query, ...display }: PatchPreviewProps) {
  const environment = findPatchEnvironment(Object.assign({}, ...Object.values(patches)))
  return <ImpactPreview method="PATCH" path="/flags" query={{ environment, ...query }} body={patches} {...display} />
}
