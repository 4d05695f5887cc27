import { parentPort } from 'node:worker_threads'
import { combineDocuments } from '../../formats/combine-documents.ts'
import { readDocuments } from '../../formats/read-documents.ts'

/** Parses each YAML text that it receives. Posts its value as one document, or the error message. */
parentPort?.on('message', (text: string) => {
  try {
    parentPort?.postMessage({ value: combineDocuments(readDocuments(text)) })
  } catch (error) {
    const [message] = (error instanceof Error ? error.message : String(error)).split('\n')
    parentPort?.postMessage({ message })
  }
})
