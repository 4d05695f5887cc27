import { readYaml } from '../evaluation/model/values/read-yaml.ts'
import { unwrapResources } from './combine-documents.ts'
import { withoutAnchors } from './detect-format.ts'
import { findCut } from './export-marks.ts'

/** Parses the documents in a YAML text, including those in resources of Kubernetes. Throws an Error. */
export function readDocuments(text: string): unknown[] {
  const read = (part: string) => {
    const cut = findCut(part)
    if (cut) throw new Error(`the document ${cut}`)
    return readYaml(part, withoutAnchors)
  }
  return read(text).flatMap((document) => unwrapResources(document, read))
}
