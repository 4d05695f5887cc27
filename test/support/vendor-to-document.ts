import { runAtOnce } from '../../src/base/pauses/steps.ts'
import { importers } from '../../src/features/importers.ts'
import type { VendorFormat } from '../../src/formats/vendor-import.ts'
import { importVendorDocument } from '../../src/formats/vendor-import.ts'

/** Translates a document of another server with the importers of all features. */
export function vendorToDocument(
  format: VendorFormat,
  body: unknown,
  namespace: string,
  options?: { skipInvalid?: boolean },
) {
  return runAtOnce(importVendorDocument(importers, format, body, namespace, options))
}
