import { entrySummaries } from '../../authoring/description/entry-text.ts'
import type { ApiResponse } from '../../schemas/responses.ts'
import { utcTime } from './ago.ts'
import { remarksOf } from './remarks.ts'

/** Says what an entry of the audit log has changed, as the page does, and why. */
export function entryDetails(entry: ApiResponse<'entry'>): string {
  return [entrySummaries(entry, utcTime).join('; '), remarksOf(entry)].filter(Boolean).join(' -- ')
}
