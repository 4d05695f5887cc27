import { useState } from 'preact/hooks'
import { buildApiPath, Problem } from '../../../dashboard/api/client.ts'
import type { Flag } from '../../../dashboard/api/types.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { formatCount, now } from '../../../dashboard/components/format.ts'
import { ErrorMessage } from '../../../dashboard/components/states.tsx'
import { Ago } from '../../../dashboard/components/time.tsx'
import { Variation } from '../../../dashboard/flags/variation.tsx'
import { Panels } from '../../../dashboard/frame/panels.tsx'
import { environment, hasPermission, namespace } from '../../../dashboard/state/scope.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { taskTexts } from '../../../dashboard/texts/tasks.ts'
import { texts } from '../../../dashboard/texts.ts'
import { describeSampling } from '../model/describe-sampling.ts'
import { isEnrolling } from '../model/plan-start.ts'
import { DifferenceBar } from './difference-bar.tsx'
import { ExperimentForm } from './experiment-form.tsx'
import {
  classifySignificance,
  findWinner,
  formatDifference,
  formatEstimate,
  formatSigned,
  type OutcomeEvent,
  type Winner,
} from './outcome-words.ts'
import { ServeWinner } from './serve-winner.tsx'
import { experimentTexts as t } from './texts.ts'

const minuteMs = 60_000
const weekMs = 604_800_000

type FormMode = 'start' | 'edit'

interface Report {
  readonly control: string
  readonly subjects: number
  readonly sampledOneIn?: number
  readonly since?: string
  readonly endedAt?: string
  readonly events: readonly OutcomeEvent[]
  readonly sampleRatio: { readonly mismatch: boolean }
  readonly verdict: string
  readonly warnings?: readonly string[]
  readonly earlier?: readonly Report[]
}

/**
 * Shows the results of an experiment: a summary first, then the data. With `isPart`, it shows nothing without a
 * running experiment.
 */
export function Experiment({ flag, isPart }: { readonly flag: Flag; readonly isPart?: boolean }) {
  const query = { namespace: namespace.value, environment: environment.value }
  const path = `${buildApiPath('flags', flag.key)}/experiment`
  const { body, problem } = useResponse<Report>(path, query, `${flag.version} ${Math.floor(now.value / minuteMs)}`)
  const [form, setForm] = useState<FormMode>()
  if (problem && !(problem instanceof Problem && problem.status === 404)) return <ErrorMessage problem={problem} />
  if (!body && !problem) return <div class="card waiting" aria-busy="true" />
  return (
    <div class="stack">
      {!isPart && (form || !(body || flag.experiment)) && (
        <ExperimentForm
          key={environment.value}
          flag={flag}
          isStarting={!flag.experiment || form === 'start'}
          canCancel={body !== undefined}
          onEdit={() => setForm(form ?? 'edit')}
          onClose={() => setForm(undefined)}
        />
      )}
      {body && !(isPart && body.endedAt) && (
        <Findings flag={flag} report={body} onOpen={isPart ? undefined : setForm} />
      )}
      {!isPart && body?.earlier?.map((report) => <EarlierFindings key={report.endedAt} flag={flag} report={report} />)}
      <Panels place="experiment" flag={flag} />
    </div>
  )
}

interface FindingsProps {
  readonly flag: Flag
  readonly report: Report
  readonly onOpen?: ((form: FormMode) => void) | undefined
}

function EarlierFindings({ flag, report }: FindingsProps) {
  return (
    <details>
      <summary>
        {t.earlier} {report.endedAt && <Ago at={report.endedAt} />}
      </summary>
      <div class="stack">
        <Findings flag={flag} report={report} />
      </div>
    </details>
  )
}

function Findings({ flag, report: body, onOpen }: FindingsProps) {
  const [event] = body.events
  const winner = event && !body.sampleRatio.mismatch ? findWinner(event, body.control) : undefined
  const isYoung = body.since !== undefined && now.value - Date.parse(body.since) < weekMs
  const canStart = body.subjects === 0 && !isEnrolling(flag, environment.value, now.value)
  return (
    <>
      <div class="card body stack">
        {body.endedAt && (
          <p class="muted">
            <span class="badge">{t.final}</span> {t.endedWhen} <Ago at={body.endedAt} />
          </p>
        )}
        <div class="fields">
          <h2 class="finding grow">{event && winner ? winnerText(event, winner) : body.verdict}</h2>
          {onOpen && hasPermission('write') && body.endedAt && (
            <Button onClick={() => onOpen('edit')}>{flag.experiment ? texts.edit : t.startAnother}</Button>
          )}
          {onOpen && hasPermission('write') && !body.endedAt && (
            <>
              {winner && <ServeWinner flag={flag} variation={winner.best.variation} isEarly={isYoung} />}
              {canStart && (
                <Button look="primary" onClick={() => onOpen('start')}>
                  {t.startHere(environment.value)}
                </Button>
              )}
              <Button onClick={() => onOpen('edit')}>{texts.edit}</Button>
            </>
          )}
        </div>
        <p class="muted">
          {event && winner && `${differenceSentence(event, winner)} `}
          {(body.sampledOneIn ? t.estimatedSubjects : t.subjects)(body.subjects)}
          {body.since && (
            <>
              , {t.since} <Ago at={body.since} />
            </>
          )}
          . {!body.endedAt && (isYoung ? t.wait : t.anyTime)}
        </p>
        {body.sampledOneIn && <p class="muted">{describeSampling(body.sampledOneIn)}</p>}
        {body.sampleRatio.mismatch && <p class="note">{t.mismatch}</p>}
        {body.warnings?.map((warning) => (
          <p class="note">{warning}</p>
        ))}
      </div>
      {body.events.map((event) => (
        <Outcomes key={event.name} flag={flag} event={event} control={body.control} />
      ))}
    </>
  )
}

function winnerText(event: OutcomeEvent, { best, other }: Winner): string {
  const describeResult = ({ estimate, variation }: Winner['best']) =>
    t.resultWith(formatEstimate(event, estimate), variation)
  return t.results(t.metrics[event.kind](event.name), describeResult(best), describeResult(other))
}

function differenceSentence(event: OutcomeEvent, { difference: { low, high, estimate } }: Winner): string {
  return t.difference(formatDifference(event, estimate), formatSigned(event, low), formatSigned(event, high))
}

interface OutcomesProps {
  readonly flag: Flag
  readonly event: OutcomeEvent
  readonly control: string
}

function Outcomes({ flag, event, control }: OutcomesProps) {
  const { name, kind, better, variations } = event
  const reach = Math.max(...variations.flatMap(({ difference: d }) => (d ? [Math.abs(d.low), Math.abs(d.high)] : [0])))
  return (
    <div class="card tablecard">
      <header>
        <h2>{name}</h2>
      </header>
      <table class="stacked">
        <thead>
          <tr>
            <th>{taskTexts.variations.name}</th>
            <th class="num">{t.people}</th>
            <th class="num">{t.kinds[kind]}</th>
            <th class="num">{t.differenceHead}</th>
            <th>{t.against(control)}</th>
          </tr>
        </thead>
        <tbody>
          {variations.map(({ variation, subjects, estimate, difference }) => (
            <tr key={variation}>
              <td class="title">
                <Variation flag={flag} name={variation} />
              </td>
              <td class="num" data-label={t.people}>
                {formatCount(subjects)}
              </td>
              <td class="num" data-label={t.kinds[kind]}>
                {formatEstimate(event, estimate)}
              </td>
              <td class="num" data-label={difference && t.differenceHead}>
                {difference && (
                  <b class={colors[classifySignificance(event, difference)]}>
                    {formatDifference(event, difference.estimate)}
                  </b>
                )}
              </td>
              <td data-label={variation === control ? undefined : t.against(control)}>
                {difference && (
                  <DifferenceBar
                    difference={difference}
                    reach={reach}
                    isBetterDown={better === 'down'}
                    label={t.between(formatSigned(event, difference.low), formatSigned(event, difference.high))}
                    ends={[formatSigned(event, -reach), formatSigned(event, reach)]}
                  />
                )}
                {!difference && variation !== control && <span class="quiet">{t.tooFew}</span>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

/** Colors of a certain regression, of no evidence, and of a certain improvement. */
const colors = { [-1]: 'bad-t', 0: 'quiet', 1: 'ok-t' } as const

/** Shows the results and the guards on the screen of a rollout, without the form. */
export function RolloutResults({ flag }: { readonly flag: Flag }) {
  return <Experiment flag={flag} isPart />
}
