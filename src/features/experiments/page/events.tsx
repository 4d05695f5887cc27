import { nodeUrl } from '../../../dashboard/api/client.ts'
import type { Serve } from '../../../dashboard/api/types.ts'
import { CodeBlock } from '../../../dashboard/components/copy.tsx'
import { TextField } from '../../../dashboard/components/fields.tsx'
import { Card } from '../../../dashboard/components/layout.tsx'
import { Suggestions } from '../../../dashboard/components/suggestions.tsx'
import { root } from '../../../dashboard/root.ts'
import { shellQuote, singleQuote } from '../../../dashboard/screens/flag/snippets/snippet.ts'
import { environment, flags, namespace, self } from '../../../dashboard/state/scope.ts'
import { experimentTexts } from './texts.ts'

/** Shows the code that reports an event of a user. */
export function EventCode({ event }: { readonly event: string }) {
  const scope = Object.entries({ namespace: namespace.value, environment: environment.value })
  const query = new URLSearchParams(scope.filter(([, name]) => name !== 'default'))
  const url = `${nodeUrl.value || location.origin + root}/api/v1/track${query.size > 0 ? `?${query}` : ''}`
  const key = self.value?.keyed ? "-H 'x-api-key: …' " : ''
  const body = JSON.stringify({ events: [{ event, context: { targetingKey: 'user-7' } }] })
  return (
    <Card heading={experimentTexts.sendHeading}>
      <div class="body stack">
        <CodeBlock code={`flags.track(${singleQuote(event)}, { targetingKey: 'user-7' })`} />
        <CodeBlock
          code={`curl -X POST ${shellQuote(url)} ${key}-H 'content-type: application/json' \\\n  -d ${shellQuote(body)}`}
        />
      </div>
    </Card>
  )
}

interface EventFieldProps {
  readonly label?: string
  readonly value: string
  /** The events that programs report. */
  readonly arrived?: readonly string[] | undefined
  readonly isOptional?: boolean | undefined
  readonly onChange: (name: string) => void
}

/** An event name field. Suggests events that have been received, and those that other flags measure. */
export function EventField({
  label = experimentTexts.event,
  value,
  arrived = [],
  isOptional,
  onChange,
}: EventFieldProps) {
  return (
    <TextField
      label={label}
      required={!isOptional}
      list="events"
      placeholder={isOptional ? undefined : experimentTexts.exampleEvent}
      value={value}
      onText={onChange}
    >
      <Suggestions id="events" values={[...new Set([...arrived, ...measuredEvents()])]} />
    </TextField>
  )
}

/** Returns the names of all events in experiments, guards and bandits. Nodes store no other events. */
function measuredEvents(): readonly string[] {
  const names = new Set<string>()
  const addFrom = (serve: Serve | undefined) => {
    if (!serve || !('rollout' in serve)) return
    for (const { event } of serve.rollout.guards ?? []) names.add(event)
    if (serve.rollout.bandit) names.add(serve.rollout.bandit.event)
  }
  for (const flag of flags.value.values()) {
    for (const { name } of flag.experiment?.events ?? []) names.add(name)
    for (const settings of [flag, ...Object.values(flag.environments ?? {})]) {
      addFrom(settings.fallthrough)
      for (const { serve } of settings.rules ?? []) addFrom(serve)
    }
  }
  return [...names].sort()
}
