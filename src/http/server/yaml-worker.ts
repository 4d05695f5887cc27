import { parentPort } from 'node:worker_threads'
import { combineDocuments, withoutOtherResources } from '../../formats/combine-documents.ts'
import { lacksSegments } from '../../formats/export-marks.ts'
import { findAmbiguousNumbers, readDocuments } from '../../formats/read-documents.ts'

/** Parses each YAML text that it receives. Posts its value as one document, or the error message. */
parentPort?.on('message', (text: string) => {
  try {
    const documents = readDocuments(text)
    const kept = withoutOtherResources(documents)
    const notes = {
      ambiguous: findAmbiguousNumbers(text, documents),
      lacksSegments: lacksSegments(text),
      ignored: kept.warnings,
    }
    // A text without any flags is an error, which names its resources.
    const hasFlags = kept.documents.some((document) => document !== null)
    parentPort?.postMessage({ value: combineDocuments(hasFlags ? kept.documents : documents), notes })
  } catch (error) {
    const [message] = (error instanceof Error ? error.message : String(error)).split('\n')
    parentPort?.postMessage({ message })
  }
})
