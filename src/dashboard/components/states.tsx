import type { ComponentChildren } from 'preact'
import { useErrorBoundary } from 'preact/hooks'
import { awaitsApproval, Problem } from '../api/client.ts'
import { describeIssue } from '../changes/describe-issue.ts'
import { taskTexts } from '../texts/tasks.ts'
import { texts } from '../texts.ts'
import { Button } from './button.tsx'
import { Icon, type IconName } from './icon.tsx'

/** Shows gray rows while a table loads. */
export function Skeleton() {
  return (
    <div class="card skeleton" role="status" aria-busy="true" aria-label={texts.loading}>
      {[70, 45, 60, 50, 75, 40].map((width) => (
        <div style={{ width: `${width}%` }} />
      ))}
    </div>
  )
}

interface EmptyProps {
  readonly icon: IconName
  readonly heading: string
  readonly text: string
  /** The next step, if any. */
  readonly children?: ComponentChildren
}

/** Explains an empty list, and suggests one next step. */
export function Empty({ icon, heading, text, children }: EmptyProps) {
  return (
    <div class="card empty">
      <Icon name={icon} size={24} />
      <b>{heading}</b>
      <p>{text}</p>
      {children && <div class="actions">{children}</div>}
    </div>
  )
}

/** Isolates rendering errors, for example of an invalid draft, from the rest of the page. */
export function Boundary({ children }: { readonly children: ComponentChildren }) {
  const [error, reset] = useErrorBoundary()
  if (error === undefined) return <>{children}</>
  return (
    <Empty icon="warn" heading={texts.broken.heading} text={`${texts.broken.text} (${error.message})`}>
      <Button onClick={reset}>{texts.broken.again}</Button>
    </Empty>
  )
}

const issuesMax = 10

/** Shows an error response's issues, or else its message. */
export function ErrorMessage({ problem }: { readonly problem: Error }) {
  if (problem instanceof Problem && problem.code === awaitsApproval) return null
  const issues = problem instanceof Problem ? problem.faults : []
  return (
    <div class="err" role="alert">
      <b>{issues.length > 0 ? taskTexts.faults.notSaved : problem.message}</b>
      {issues.slice(0, issuesMax).map((issue) => (
        <p>{describeIssue(issue)}</p>
      ))}
      {issues.length > issuesMax && <p>{texts.entry.more(issues.length - issuesMax)}</p>}
    </div>
  )
}

interface NotLoadedProps {
  readonly what: keyof typeof texts.notLoaded
  readonly problem: Error | undefined
}

/** Says that a part of a screen is missing, so that it does not look like an empty result. */
export function NotLoaded({ what, problem }: NotLoadedProps) {
  if (!problem) return null
  return (
    <span class="err" role="alert">
      {texts.notLoaded[what]} {problem.message}
    </span>
  )
}
