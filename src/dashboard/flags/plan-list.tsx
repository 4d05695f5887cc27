import type { PlanLine } from '../../authoring/description/describe-schedule.ts'
import { capitalize } from '../../authoring/description/words.ts'

/** Shows the steps and the guards of a release. */
export function PlanList({ label, lines }: { readonly label: string; readonly lines: readonly PlanLine[] }) {
  return (
    <ol class="plan" aria-label={label}>
      {lines.map((line) => (
        <li>
          <span class="quiet">{capitalize(line.label)}</span> <bdi>{capitalize(line.text)}</bdi>
        </li>
      ))}
    </ol>
  )
}
