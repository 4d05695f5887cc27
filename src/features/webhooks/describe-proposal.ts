import { shorten } from '../../authoring/description/words.ts'
import { describeImpact, listImpactLines } from '../../authoring/impact/describe-impact.ts'
import { findImpact, type ImpactRequest } from '../../authoring/impact/find-impact.ts'
import type { Warning } from '../../authoring/warnings/warning.ts'
import { impactWorkMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { formatUtc } from '../../base/text/format-utc.ts'

/** Together they fit into a Slack message. */
const linesMax = 8
const lineCharactersMax = 280
/** Later messages wait for this one, so it gets a fraction of the usual budget. */
const workMax = impactWorkMax / 10

/** Says who a proposal affects, in a few lines. */
export function* describeProposal(request: ImpactRequest, warnings: readonly Warning[]): Steps<readonly string[]> {
  const impact = describeImpact(yield* findImpact({ ...request, workMax }), formatUtc)
  const lines = [...warnings.map(({ message }) => message), ...listImpactLines(impact)]
  const shown = lines.slice(0, linesMax).map((line) => shorten(line, lineCharactersMax))
  return lines.length > linesMax ? [...shown, 'Open the proposal to see the rest.'] : shown
}
