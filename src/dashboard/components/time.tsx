import { texts } from '../texts.ts'
import { formatAgo, formatExactTime } from './format.ts'

/**
 * Shows a relative time, and the author of a change if given. The exact time in the tooltip is formatted on hover,
 * because loading time zone names would delay the flag list.
 */
export function Ago({ at, by }: { readonly at: string; readonly by?: string }) {
  return (
    <>
      <time dateTime={at} onPointerEnter={({ currentTarget }) => (currentTarget.title = formatExactTime(at))}>
        {formatAgo(Date.parse(at))}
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
