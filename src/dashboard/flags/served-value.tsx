import { describeSettings } from '../../authoring/description/settings-text.ts'
import { resolveDefaultResult } from '../../evaluation/model/served.ts'
import type { Flag } from '../api/types.ts'
import { now } from '../components/format.ts'

/** Shows what users get from a flag in an environment, after a dot for its switch. */
export function ServedValue({ flag, environment }: { readonly flag: Flag; readonly environment: string }) {
  return (
    <span class="served">
      <i class={resolveDefaultResult(flag, environment, now.value).enabled ? 'on' : ''} />
      <bdi>{describeSettings(flag, environment, now.value)}</bdi>
    </span>
  )
}
