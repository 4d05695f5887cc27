import { useState } from 'preact/hooks'
import { isObject } from '../../../../base/is-object.ts'
import type { EvaluationContext, Flag } from '../../../api/types.ts'
import { NotLoaded } from '../../../components/states.tsx'
import { Variation } from '../../../flags/variation.tsx'
import { draft, subjects, verdict } from '../../../state/drafts.ts'
import { texts } from '../../../texts.ts'

const t = texts.rollout
/** Maximum number of contexts per request. */
const askedMax = 1_000
const shownMax = 50

/** Shows which users of a list would get another variation with the draft. */
export function WhoMoves({ flag }: { readonly flag: Flag }) {
  const [text, setText] = useState('')
  const isCurrent = verdict.value?.draft === draft.value && verdict.value?.contexts === subjects.value
  const current = isCurrent ? verdict.value : undefined
  const moved = (current?.results ?? []).filter(({ changes }) => changes)
  function summary() {
    if (!draft.value) return t.nothingChanged
    if (!current) return t.previewing
    if (current.problem) return <NotLoaded what="preview" problem={current.problem} />
    return t.moved(moved.length, subjects.value.length)
  }
  function ask(next: string): void {
    setText(next)
    subjects.value = splitLines(next).slice(0, askedMax).map(parseContext)
  }
  return (
    <details>
      <summary>{t.whoMoves}</summary>
      <label class="field">
        <span>{t.users}</span>
        <textarea
          class="input mono"
          rows={4}
          value={text}
          placeholder={t.usersExample}
          onInput={(event) => ask(event.currentTarget.value)}
        />
      </label>
      {subjects.value.length > 0 && <p aria-live="polite">{summary()}</p>}
      {splitLines(text).length > askedMax && <p class="note">{t.onlyFirst(askedMax)}</p>}
      <ul class="moved">
        {moved.slice(0, shownMax).map(({ context, before, after }) => (
          <li>
            <code class="chip" dir="auto">
              {context.targetingKey}
            </code>{' '}
            <Variation flag={flag} name={before?.variation ?? texts.none} /> →{' '}
            <Variation flag={flag} name={after?.variation ?? texts.none} />
          </li>
        ))}
      </ul>
    </details>
  )
}

function splitLines(text: string): readonly string[] {
  return text.split('\n').filter((line) => line.trim() !== '')
}

/** Reads a line with a user key, or with a context as JSON. */
function parseContext(line: string): EvaluationContext {
  try {
    const context: unknown = JSON.parse(line)
    if (isObject(context)) return context
  } catch {
    // The line is a user key.
  }
  return { targetingKey: line.trim() }
}
