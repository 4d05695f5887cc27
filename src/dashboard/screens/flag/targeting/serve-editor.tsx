import { arrangeWeights } from '../../../../authoring/edits/arrange-weights.ts'
import { isDefaultStickiness } from '../../../../authoring/edits/default-stickiness.ts'
import { createSiblingRollout } from '../../../../authoring/edits/rule-percentages.ts'
import { formatList, parseList } from '../../../../base/text/list-text.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import { findOffVariation, findOnVariation } from '../../../../evaluation/model/served.ts'
import type { Flag, Serve } from '../../../api/types.ts'
import { SelectField } from '../../../components/fields.tsx'
import { PercentField } from '../../../components/percent-field.tsx'
import { TextInput } from '../../../components/text-input.tsx'
import { environment } from '../../../state/scope.ts'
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
    // Users without a key get the last variation, and a larger first share keeps its users.
    const [first = '', ...others] = names.length === 2 ? [findOnVariation(flag), findOffVariation(flag)] : names
    const weights = [
      { variation: first, weight: 5_000 },
      ...others.slice(0, 1).map((variation) => ({ variation, weight: 5_000 })),
    ]
    onChange({ rollout: createSiblingRollout(weights, getEffectiveSettings(flag, environment.value).targeting) })
  }
  function weigh(variation: string, next: number): void {
    const former = rollout?.weights ?? []
    const findWeight = (name: string) => former.find((one) => one.variation === name)?.weight
    const weights = names.flatMap((name) => {
      // With two variations, the other one gets the rest.
      const weight = name === variation ? next : names.length === 2 ? 10_000 - next : findWeight(name)
      return weight === undefined ? [] : { variation: name, weight }
    })
    onChange({ rollout: { ...rollout, weights: arrangeWeights(weights, former) } })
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
              const isImplied = isDefaultStickiness({ ...rollout, bucketBy })
              onChange({ rollout: { ...rollout, bucketBy: isImplied ? undefined : bucketBy } })
            }}
          />
        </label>
      )}
    </div>
  )
}
