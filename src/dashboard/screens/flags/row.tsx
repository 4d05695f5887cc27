import { describeAudience } from '../../../authoring/description/settings-text.ts'
import { uncapitalize } from '../../../authoring/description/words.ts'
import { resolveDefaultResult } from '../../../evaluation/model/served.ts'
import type { Flag } from '../../api/types.ts'
import { describeOffValue } from '../../changes/describe-served.ts'
import { now } from '../../components/format.ts'
import { type Selection, SelectRow } from '../../components/selection.tsx'
import { DaySpark } from '../../components/spark.tsx'
import { Ago } from '../../components/time.tsx'
import { Switch } from '../../flags/switch.tsx'
import type { Day, Staleness } from '../../page-feature.ts'
import { environment, hasPermission, isProduction } from '../../state/scope.ts'
import { texts } from '../../texts.ts'
import { flagPath } from '../paths.ts'
import { Lifecycle } from './lifecycle.tsx'

interface RowProps {
  readonly flag: Flag
  readonly environments: readonly string[]
  /** Starts at 1, including the header. */
  readonly index: number
  /** The optional columns that have content. */
  readonly filled: Readonly<Record<'day' | 'owner' | 'lifecycle', boolean>>
  readonly day: Day | undefined
  /** Set if the flag is a candidate for removal. */
  readonly stale: Staleness | undefined
  readonly selection: Selection
}

export function FlagRow({ flag, environments, index, filled, day, stale, selection }: RowProps) {
  const about = flag.description ?? flag.name ?? flag.tags?.join(', ')
  return (
    <tr aria-rowindex={index}>
      {hasPermission('write') && <SelectRow selection={selection} name={flag.key} />}
      <td>
        <a class="flagcell" href={flagPath(flag.key)}>
          <span class="key" dir="auto">
            {flag.key}
          </span>
          <span class="tag" dir="auto" title={about}>
            {about}
          </span>
        </a>
      </td>
      {environments.map((name) => (
        <td class={`${isProduction(name) ? 'p' : ''}${name === environment.value ? ' here' : ''}`}>
          <InEnvironment flag={flag} name={name} />
        </td>
      ))}
      {filled.day && (
        <td class="desk">
          <DaySpark day={day} flagKey={flag.key} />
        </td>
      )}
      {filled.owner && (
        <td class="muted desk" title={flag.owner}>
          {flag.owner}
        </td>
      )}
      {filled.lifecycle && (
        <td class="muted desk">
          <Lifecycle flag={flag} stale={stale} />
        </td>
      )}
      <td class="muted wide-only" title={flag.updatedBy}>
        <span class="twolines changed">
          <Ago at={flag.updatedAt} by={flag.updatedBy} />
        </span>
      </td>
    </tr>
  )
}

function InEnvironment({ flag, name }: { readonly flag: Flag; readonly name: string }) {
  const { enabled } = resolveDefaultResult(flag, name, now.value)
  const text = enabled
    ? describeAudience(flag, name, now.value)
    : uncapitalize(describeOffValue(flag, name) ?? texts.off)
  return (
    <div class="env">
      <Switch flag={flag} environment={name} enabled={enabled} />
      <span class={enabled ? 'twolines' : 'twolines off'} dir="auto" title={text}>
        {text}
      </span>
    </div>
  )
}
