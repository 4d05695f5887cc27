import { texts } from '../texts.ts'
import { ago, exactTime } from './format.ts'

/** Shows a relative time, with the exact time as a tooltip, and the author of a change if given. */
export function Ago({ at, by }: { readonly at: string; readonly by?: string }) {
  return (
    <>
      <time dateTime={at} title={exactTime(at)}>
        {ago(Date.parse(at))}
      </time>
      {by && (
        <>
          {' '}
          <span class="quiet">
            {texts.flags.by} <bdi>{by}</bdi>
          </span>
        </>
      )}
    </>
  )
}
