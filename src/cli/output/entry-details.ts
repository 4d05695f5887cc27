import { summarizeEntryChanges } from '../../authoring/description/entry-text.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { utcTime } from './ago.ts'
import { remarksOf } from './remarks.ts'

/** Describes what an audit log entry changed and why, in the dashboard's wording. */
export function entryDetails(entry: ApiResponse<'entry'>): string {
  return [summarizeEntryChanges(entry, utcTime).join('; '), remarksOf(entry)].filter(Boolean).join(' -- ')
}
