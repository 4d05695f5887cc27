import { useState } from 'preact/hooks'
import type { Difference } from '../changes/lines.ts'
import { Button } from '../components/button.tsx'
import { EnvironmentBadge } from '../components/reason-dialog.tsx'
import { texts } from '../texts.ts'

/** Added and removed lines per part before the reader asks for more, such as the users of a long segment. */
const linesAtFirst = 100

/** Shows the added and removed lines of each changed part. */
export function DifferenceList({ differences }: { readonly differences: readonly Difference[] }) {
  return (
    <div class="diff">
      {differences.map((difference) => (
        <Part key={difference.path} difference={difference} />
      ))}
    </div>
  )
}

function Part({ difference: { environment, label, removed: gone, added: come } }: { readonly difference: Difference }) {
  const [shown, setShown] = useState(linesAtFirst)
  const hidden = Math.max(0, gone.length - shown) + Math.max(0, come.length - shown)
  return (
    <>
      <div class="c">
        {label} {environment && <EnvironmentBadge name={environment} />}
      </div>
      {gone.slice(0, shown).map((line) => (
        <del class="m">
          <bdi>{line}</bdi>
        </del>
      ))}
      {come.slice(0, shown).map((line) => (
        <ins class="a">
          <bdi>{line}</bdi>
        </ins>
      ))}
      {hidden > 0 && (
        <Button look="ghost" onClick={() => setShown(shown * 10)}>
          {texts.change.showMore(hidden)}
        </Button>
      )}
    </>
  )
}
