import { rolledOut, servedIn } from '../../evaluation/model/served.ts'
import type { Flag } from '../api/types.ts'
import { unsharedWords } from '../changes/served-words.ts'
import { now, percent } from '../components/format.ts'
import { texts } from '../texts.ts'
import { Division, Variation } from './variation.tsx'

/** Shows what a flag serves in an environment: `off`, `on`, `on 50%`, a variation, or the shares of several. */
export function ServedValue({ flag, environment }: { readonly flag: Flag; readonly environment: string }) {
  const { enabled, weights } = servedIn(flag, environment, now.value)
  const share = rolledOut(flag, { enabled, weights })
  const parts = weights.filter(({ weight }) => weight > 0)
  return (
    <span class="served">
      <i class={enabled ? 'on' : ''} />
      {!enabled && texts.off}
      {enabled && share !== undefined && (share === 10_000 ? texts.on : `${texts.on} ${percent(share)}`)}
      {enabled && share === undefined && parts.length > 1 && <Division flag={flag} weights={parts} />}
      {enabled && share === undefined && parts.length === 1 && (
        <Variation flag={flag} name={parts[0]?.variation ?? ''} />
      )}
      {enabled && share === undefined && parts.length === 0 && unsharedWords(flag, environment)}
    </span>
  )
}
