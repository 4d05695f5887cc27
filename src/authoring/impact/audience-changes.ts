import { abbreviateList } from '../../base/text/list-text.ts'
import type { Evaluation } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { listChangedFields } from '../description/changed-fields.ts'
import { formatValue } from '../description/format-value.ts'
import { shorten } from '../description/words.ts'
import type { Audience } from './audiences.ts'
import { describeShare, describeVariation } from './describe-impact.ts'
import type { Outcome } from './examples.ts'
import type { AudienceChange } from './impact.ts'

const fieldsMax = 5
const valueCharactersMax = 80

/** Returns one change for each pair of variations between which an audience's users move. */
export function listAudienceChanges({ name, example: { outcomes }, except }: Audience): readonly AudienceChange[] {
  const exceptions = except.map(({ name: audience, example }) => {
    const isUnchanged = example?.outcomes.every(({ isChange }) => !isChange)
    return example && isUnchanged ? { audience, keeps: describeResult(example.outcomes) } : { audience }
  })
  return outcomes
    .filter(({ isChange }) => isChange)
    .map(({ before, after, share, context }) => ({
      audience: name,
      except: exceptions.length > 0 ? exceptions : undefined,
      example: context,
      from: before.variation ?? null,
      to: after.variation ?? null,
      effect: classifyEffect(before, after),
      value: compareValues(before, after),
      share,
      result: share < 1 ? describeResult(outcomes) : undefined,
    }))
}

function classifyEffect(before: Evaluation, after: Evaluation): AudienceChange['effect'] {
  if (before.value === true && !after.value) return 'loss'
  return after.value === true && !before.value ? 'gain' : 'change'
}

/** Returns `on`, `25% on`, or `60% red, 40% blue`. */
function describeResult(outcomes: readonly Outcome[]): string {
  const served = Map.groupBy(outcomes, ({ after }) => after.variation ?? null)
  if (served.size === 1) return describeVariation(outcomes[0]?.after.variation ?? null)
  const isBoolean =
    new Set(outcomes.map(({ after }) => after.value)).symmetricDifference(new Set([true, false])).size === 0
  return [...served]
    .filter(([, [outcome]]) => !isBoolean || outcome?.after.value)
    .map(
      ([variation, own]) =>
        `${describeShare(own.reduce((sum, { share }) => sum + share, 0))} ${describeVariation(variation)}`,
    )
    .join(', ')
}

/** Returns undefined if the names of the variations say it all. */
function compareValues(before: Evaluation, after: Evaluation): string | undefined {
  const show = (value: unknown) => shorten(formatValue(value), valueCharactersMax)
  const isObvious = ({ value, variation }: Evaluation) =>
    value === undefined || typeof value === 'boolean' || String(value) === variation
  if (sameJson(before.value, after.value)) return 'same value'
  if (after.value === undefined || (before.variation !== after.variation && [before, after].every(isObvious)))
    return undefined
  if (before.value === undefined) return show(after.value)
  const fields = listChangedFields(before.value, after.value).map(
    (field) => `${field.path && `${field.path.replace(/^\./, '')}: `}${show(field.before)} → ${show(field.after)}`,
  )
  return abbreviateList(fields, fieldsMax)
}
