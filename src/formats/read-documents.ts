import { readYaml } from '../evaluation/model/values/read-yaml.ts'
import { type AmbiguousNumber, compareReadings } from './ambiguous-numbers.ts'
import { unwrapResources } from './combine-documents.ts'
import { withoutAnchors } from './detect-format.ts'
import { detectTruncation } from './export-marks.ts'

/** Parses all documents in a YAML string, including those nested in Kubernetes resources. Throws if it is invalid. */
export function readDocuments(text: string, options: { readonly keepsZeros?: boolean } = {}): unknown[] {
  const read = (part: string) => {
    const cut = detectTruncation(part)
    if (cut) throw new Error(`the document ${cut}`)
    return readYaml(part, withoutAnchors, options)
  }
  return read(text).flatMap((document) => unwrapResources(document, read))
}

/** A value that begins with a zero and another digit, such as `01067`, but no date or time. */
const leadingZero = /[\s[,][-+]?0\d(?![:-])/

/** Returns the values in the `documents` of a text that can be numbers or texts. */
export function findAmbiguousNumbers(text: string, documents: readonly unknown[]): AmbiguousNumber[] {
  if (!leadingZero.test(text)) return []
  return readDocuments(text, { keepsZeros: true }).flatMap((asTexts, index) =>
    compareReadings(documents[index], asTexts),
  )
}
