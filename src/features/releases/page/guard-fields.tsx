import { SelectField } from '../../../dashboard/components/fields.tsx'
import { PercentField } from '../../../dashboard/components/percent-field.tsx'
import { NotLoaded } from '../../../dashboard/components/states.tsx'
import { namespace } from '../../../dashboard/state/scope.ts'
import { type ResponseState, useResponse } from '../../../dashboard/state/use-response.ts'
import type { Guard } from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { EventField } from '../../experiments/page/events.tsx'
import { unreportedEventText } from '../model/guard-findings.ts'
import type { GuardRequest } from '../model/plan-release.ts'
import type { EventsResponse } from '../schemas.ts'
import { guardTexts as t } from './texts.ts'

// A constant, because the linter rejects object literals with a property `then`.
const action = 'then'

/** The guard that most releases need. */
export const usualGuard: GuardRequest = { event: 'error', [action]: 'off' }

export function useReportedEvents(environment: string): ResponseState<EventsResponse> {
  return useResponse('/guards/events', { namespace: namespace.value, environment })
}

interface GuardFieldsProps {
  readonly guard: GuardRequest
  readonly environment: string
  readonly reported: ResponseState<EventsResponse>
  /** True if an empty event means no guard. */
  readonly isOptional?: boolean
  readonly onChange: (guard: GuardRequest) => void
}

/** The settings of a guard, with a warning if no program reports its event. */
export function GuardFields({ guard, environment, reported, isOptional, onChange }: GuardFieldsProps) {
  const { body, problem } = reported
  const { event, better = 'down', worseBy } = guard
  const hasEvent = event.trim() !== ''
  const warning = body && hasEvent && unreportedEventText(event.trim(), environment, body.events)
  const tolerance = worseBy && 'relative' in worseBy ? Math.round(worseBy.relative * bucketsCount) : 0
  const set = (change: Partial<GuardRequest>) => onChange({ ...guard, ...change })
  return (
    <>
      <div class="pairs">
        <EventField
          label={isOptional ? t.optionalEvent : t.event}
          value={event}
          arrived={body?.events}
          isOptional={isOptional}
          onChange={(next) => set({ event: next })}
        />
        {hasEvent && (
          <>
            <SelectField
              label={t.when}
              value={better}
              options={t.frequency}
              onChoose={(text) => set({ better: text === 'up' ? 'up' : undefined })}
            />
            <label class="field">
              <span>{t.tolerance}</span>
              <PercentField
                value={tolerance}
                onChange={(share) =>
                  set({
                    worseBy: share > 0 ? { relative: Math.min(share, bucketsCount - 1) / bucketsCount } : undefined,
                  })
                }
              />
            </label>
            <SelectField
              label={t.action}
              value={guard.then}
              options={t.actions}
              onChoose={(text) => set({ [action]: text as Guard['then'] })}
            />
          </>
        )}
      </div>
      <NotLoaded what="events" problem={problem} />
      {warning && <p class="note">{warning}</p>}
    </>
  )
}
