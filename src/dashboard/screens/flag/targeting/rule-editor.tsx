import { sameJson } from '../../../../evaluation/model/values/same-json.ts'
import type { Flag, Rule } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { texts } from '../../../texts.ts'
import { blankCondition, ConditionEditor } from './condition-editor.tsx'
import { ServeEditor } from './serve-editor.tsx'

const t = texts.targeting

interface RuleEditorProps {
  readonly flag: Flag
  readonly rule: Rule
  /** Undefined removes the rule. */
  readonly onChange: (rule: Rule | undefined) => void
  readonly onMove: { readonly up: (() => void) | undefined; readonly down: (() => void) | undefined }
}

/** Edits the condition, the variations and the position of a rule. */
export function RuleEditor({ flag, rule, onChange, onMove }: RuleEditorProps) {
  return (
    <>
      <ConditionEditor
        known={flag}
        condition={rule.if}
        // A rule without conditions would match everyone.
        onChange={(next) => onChange({ ...rule, if: sameJson(next, { all: [] }) ? blankCondition : next })}
      />
      <ServeEditor flag={flag} serve={rule.serve} onChange={(serve) => onChange({ ...rule, serve })} />
      <div class="actions">
        <Button icon="up" disabled={!onMove.up} onClick={onMove.up}>
          {t.earlier}
        </Button>
        <Button icon="down" disabled={!onMove.down} onClick={onMove.down}>
          {t.later}
        </Button>
        <Button look="danger" onClick={() => onChange(undefined)}>
          {t.removeRule}
        </Button>
      </div>
    </>
  )
}
