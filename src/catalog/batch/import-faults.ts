import { type InputFault, refusalOfDocument } from '../../base/errors.ts'
import { translatedFault, withoutRepeated } from '../../base/translated-faults.ts'
import type { ImportOptions } from './import-types.ts'

/** Faults of an imported document, by their position in the original file. */
export class ImportFaults {
  /** The skipped definitions, with the reason. */
  readonly skipped: InputFault[]
  readonly #options: ImportOptions
  readonly #found: InputFault[] = []

  constructor(options: ImportOptions) {
    this.#options = options
    this.skipped = [...(options.skipped ?? [])]
  }

  /** Adds a fault. Its path is relative to the flag or segment. */
  add(section: 'flags' | 'segments', index: number, fault: InputFault): void {
    const origin = this.#options.origins?.[section][index]
    const { path, message } = fault
    if (origin !== undefined) this.#found.push(translatedFault(origin, fault))
    else this.#found.push({ path: path === '' ? `${section}[${index}]` : `${section}[${index}].${path}`, message })
  }

  /** Throws INVALID if there are faults, unless the import skips invalid definitions. */
  refuseUnlessSkipped(): void {
    if (this.#found.length === 0) return
    const found = withoutRepeated(this.#found.splice(0))
    if (!this.#options.skipInvalid) throw refusalOfDocument(found)
    this.skipped.push(...found)
  }
}
