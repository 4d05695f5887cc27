import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { splitEnvironmentPath } from '../../../../authoring/description/part-labels.ts'
import { describeIssue } from '../../../changes/describe-issue.ts'
import { verdict } from '../../../state/drafts.ts'
import { hasPermission } from '../../../state/scope.ts'
import { texts } from '../../../texts.ts'

interface LineProps {
  /** Path in the flag, to show the faults that the node reports for it. */
  readonly path: string
  readonly number?: number
  readonly isLast?: boolean
  /** Opens the editor and focuses its first field. */
  readonly isNew?: boolean
  readonly sentence: ComponentChildren
  readonly editor: ComponentChildren
}

/** A sentence with an expandable editor, followed by its errors. */
export function Line({ path, number, isLast, isNew = false, sentence, editor }: LineProps) {
  const [isOpen, setOpen] = useState(isNew)
  const fields = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (isNew) fields.current?.querySelector<HTMLElement>('input, select')?.focus()
  }, [isNew])
  const issues = listPartIssues(path)
  return (
    <div class={`line${isLast ? ' default' : ''}${issues.length > 0 ? ' wrong' : ''}${isOpen ? ' open' : ''}`}>
      <button
        type="button"
        class="rule"
        aria-expanded={isOpen}
        disabled={!hasPermission('write')}
        onClick={() => setOpen(!isOpen)}
      >
        <span class="n">{number}</span>
        {sentence}
        <span class="edit">{isOpen ? texts.close : texts.edit}</span>
      </button>
      {issues.map((issue) => (
        <p class="fault">{issue}</p>
      ))}
      {isOpen && (
        <div class="editor" ref={fields}>
          {editor}
        </div>
      )}
    </div>
  )
}

/** Returns the errors and warnings for a part, such as `rules[1]`. */
function listPartIssues(part: string): readonly string[] {
  const { problem, faults = [], warnings = [] } = verdict.value ?? {}
  const isHere = (path: string) => {
    const { rest: own } = splitEnvironmentPath(path)
    return own === part || own.startsWith(`${part}.`) || own.startsWith(`${part}[`)
  }
  const found = [...(problem?.faults ?? []), ...warnings, ...faults].filter(({ path }) => isHere(path))
  return [...new Set(found.map(describeIssue))]
}
