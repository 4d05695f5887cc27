import { summarizeEntryChanges } from '../../authoring/description/entry-text.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { formatUtcTime } from './format-ago.ts'
import { formatRemarks } from './remarks.ts'

/** Describes what an audit log entry changed and why, in the dashboard's wording. */
export function entryDetails(entry: ApiResponse<'entry'>): string {
  return [summarizeEntryChanges(entry, formatUtcTime).join('; '), formatRemarks(entry)].filter(Boolean).join(' -- ')
}
