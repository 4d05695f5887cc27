import { parentPort } from 'node:worker_threads'
import { combineDocuments } from '../../formats/combine-documents.ts'
import { lacksSegments } from '../../formats/export-marks.ts'
import { findAmbiguousNumbers, readDocuments } from '../../formats/read-documents.ts'

/** Parses each YAML text that it receives. Posts its value as one document, or the error message. */
parentPort?.on('message', (text: string) => {
  try {
    const documents = readDocuments(text)
    const notes = { ambiguous: findAmbiguousNumbers(text, documents), lacksSegments: lacksSegments(text) }
    parentPort?.postMessage({ value: combineDocuments(documents), notes })
  } catch (error) {
    const [message] = (error instanceof Error ? error.message : String(error)).split('\n')
    parentPort?.postMessage({ message })
  }
})
