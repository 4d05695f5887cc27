import { createDocumentError, type InputIssue } from '../../base/errors.ts'
import { translateIssue, withoutRepeated } from '../../base/translated-issues.ts'
import type { ImportOptions } from './import-types.ts'

/** Issues of an imported document, by their position in the original file. */
export class ImportIssues {
  /** The skipped definitions, with the reason. */
  readonly skipped: InputIssue[]
  readonly #options: ImportOptions
  readonly #found: InputIssue[] = []

  constructor(options: ImportOptions) {
    this.#options = options
    this.skipped = [...(options.skipped ?? [])]
  }

  /** Adds an issue. Its path is relative to the flag or segment. */
  add(section: 'flags' | 'segments', index: number, issue: InputIssue): void {
    const origin = this.#options.origins?.[section][index]
    const { path, message, cause } = issue
    if (origin !== undefined) this.#found.push(translateIssue(origin, issue))
    else
      this.#found.push({ path: path === '' ? `${section}[${index}]` : `${section}[${index}].${path}`, message, cause })
  }

  /** Throws INVALID if there are issues, unless the import skips invalid definitions. */
  rejectUnlessSkipped(): void {
    if (this.#found.length === 0) return
    const found = withoutRepeated(this.#found.splice(0))
    if (!this.#options.skipInvalid) throw createDocumentError(found)
    this.skipped.push(...found)
  }
}
