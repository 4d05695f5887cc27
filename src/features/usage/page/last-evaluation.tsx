import { now } from '../../../dashboard/components/format.ts'
import { Ago } from '../../../dashboard/components/time.tsx'
import { usageTexts } from './texts.ts'

/** Shows the time of the last evaluation, which nodes only record to the minute. */
export function LastEvaluation({ at }: { readonly at: string }) {
  return now.value - Date.parse(at) < 60_000 ? <time dateTime={at}>{usageTexts.lastMinute}</time> : <Ago at={at} />
}
