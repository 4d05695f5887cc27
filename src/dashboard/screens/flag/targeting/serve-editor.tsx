import { formatList, parseList } from '../../../../base/text/list-text.ts'
import type { Flag, Serve } from '../../../api/types.ts'
import { SelectField } from '../../../components/fields.tsx'
import { PercentField } from '../../../components/percent-field.tsx'
import { TextInput } from '../../../components/text-input.tsx'
import { texts } from '../../../texts.ts'

const t = texts.targeting
const split = '%'

interface ServeEditorProps {
  readonly flag: Flag
  readonly serve: Serve | undefined
  readonly onChange: (serve: Serve) => void
}

/** Selects one variation, or a percentage for each. */
export function ServeEditor({ flag, serve, onChange }: ServeEditorProps) {
  const names = Object.keys(flag.variations)
  const rollout = serve && 'rollout' in serve ? serve.rollout : undefined
  function choose(name: string): void {
    if (name !== split) {
      onChange({ variation: name })
      return
    }
    const [first = '', ...others] = names
    const weights = [
      { variation: first, weight: 5_000 },
      ...others.slice(0, 1).map((variation) => ({ variation, weight: 5_000 })),
    ]
    onChange({ rollout: { weights } })
  }
  function weigh(variation: string, next: number): void {
    const weights = names
      .map((name) => ({
        variation: name,
        weight: name === variation ? next : (rollout?.weights.find((one) => one.variation === name)?.weight ?? 0),
      }))
      .filter(({ variation, weight }) => weight > 0 || rollout?.weights.some((one) => one.variation === variation))
    onChange({ rollout: { ...rollout, weights } })
  }
  return (
    <div class="fields">
      <SelectField
        label={t.serve}
        look="medium"
        value={rollout ? split : serve && 'variation' in serve ? serve.variation : ''}
        onChoose={choose}
      >
        {names.map((name) => (
          <option value={name}>{name}</option>
        ))}
        <option value={split}>{t.split}</option>
      </SelectField>
      {rollout &&
        names.map((name) => (
          <label class="field short">
            <span>{name} (%)</span>
            <PercentField
              value={rollout.weights.find(({ variation }) => variation === name)?.weight ?? 0}
              onChange={(weight) => weigh(name, weight)}
            />
          </label>
        ))}
      {rollout && (
        <label class="field">
          <span>{t.bucketBy}</span>
          <TextInput
            value={formatList([rollout.bucketBy ?? 'targetingKey'].flat())}
            onChange={(text) => {
              const [first, ...others] = parseList(text)
              const bucketBy = first !== undefined && others.length > 0 ? [first, ...others] : first
              onChange({ rollout: { ...rollout, bucketBy } })
            }}
          />
        </label>
      )}
    </div>
  )
}
