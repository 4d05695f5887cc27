import { environmentSentence, scheduledSentences } from '../../evaluation/model/description/entry-text.ts'
import { summarizeChanges } from '../../evaluation/model/description/summarize-changes.ts'
import { loggedStopTexts } from '../../evaluation/model/stop.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { utcTime } from './ago.ts'
import { remarksOf } from './remarks.ts'

type Entry = ApiResponse<'entry'>

/** Says what an entry of the audit log has changed, as the page does, and why. */
export function entryDetails(entry: Entry): string {
  return [changesOf(entry).join('; '), remarksOf(entry)].filter(Boolean).join(' -- ')
}

function changesOf(entry: Entry): readonly string[] {
  const { before, after, at, stops } = entry
  const sentence = environmentSentence(entry, utcTime)
  if (sentence !== undefined) return [sentence]
  const changes = before && after ? summarizeChanges(before, after, { atMs: Date.parse(at), time: utcTime }) : []
  const summaries = [...changes, ...scheduledSentences(entry)].map(({ environment, summary }) =>
    environment ? `[${environment}] ${summary}` : summary,
  )
  return [...summaries, ...loggedStopTexts(stops, changes.length > 0)]
}
