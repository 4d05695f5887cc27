import type { ComponentChildren } from 'preact'
import type { Flag } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { now } from '../../../components/format.ts'
import { Card } from '../../../components/layout.tsx'
import { NotLoaded } from '../../../components/states.tsx'
import { useFeatures } from '../../../page-feature.ts'
import { askedUsers } from '../../../state/asked-user.ts'
import { createStoredSignal } from '../../../state/create-stored-signal.ts'
import { environment, flags, hasPermission } from '../../../state/scope.ts'
import { texts } from '../../../texts.ts'
import { flagPath } from '../../paths.ts'
import { createInitialTarget } from './individual-targets.tsx'
import { setTargeting } from './set-targeting.ts'

const t = texts.start
const isHidden = createStoredSignal('flags.started', '')

interface GetStartedProps {
  readonly flag: Flag
  /** Shows the fields for a schedule. */
  readonly onPlan: () => void
}

/** Shows the next steps after the first flag of a namespace, until the user hides them. */
export function GetStarted({ flag, onPlan }: GetStartedProps) {
  if (isHidden.value !== '' || flags.value.size !== 1 || !hasPermission('write')) return null
  return (
    <Card
      heading={t.heading}
      head={
        <>
          <span class="grow" />
          <Button look="ghost" onClick={() => (isHidden.value = 'yes')}>
            {t.hide}
          </Button>
        </>
      }
    >
      <ol class="firststeps">
        <Step heading={t.code} text={<Connection flag={flag} />}>
          <a class="btn primary" href={flagPath(flag.key, 'use')}>
            {texts.usage.showCode}
          </a>
        </Step>
        <Step heading={t.tryIt} text={t.tryItText}>
          <Button onClick={() => setTargeting(flag, 'overrides', createInitialTarget(flag, askedUsers.peek()[0]?.key))}>
            {t.addMe}
          </Button>
        </Step>
        <Step heading={t.release} text={t.releaseText}>
          <Button onClick={onPlan}>{t.plan}</Button>
        </Step>
      </ol>
    </Card>
  )
}

interface StepProps {
  readonly heading: string
  readonly text: ComponentChildren
  readonly children: ComponentChildren
}

function Step({ heading, text, children }: StepProps) {
  return (
    <li>
      <b>{heading}</b>
      <p class="muted">{text}</p>
      {children}
    </li>
  )
}

/** Reports the first evaluation without a reload. */
function Connection({ flag }: { readonly flag: Flag }) {
  const counts = useFeatures().usage?.useFlagUsage(flag, { environment: environment.value }, now.value)
  if (!counts) return null
  const { body, problem } = counts
  if (problem) return <NotLoaded what="evaluations" problem={problem} />
  if (!body?.evaluations) return <span role="status">{t.waiting}</span>
  return (
    <b class="ok-t" role="status">
      {t.connected(texts.usage.evaluations(body.evaluations), (body.services ?? body.clients).join(', '))}
    </b>
  )
}
