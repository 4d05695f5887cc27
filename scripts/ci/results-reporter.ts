import { appendFileSync } from 'node:fs'
import type { Reporter } from 'vitest/node'

/** Adds a line for each test to the file from which `.ci/run` writes its summary. */
export function resultsReporter(file: string): Reporter {
  return {
    onTestCaseResult(test) {
      const result = test.result()
      const reason = result.state === 'skipped' ? result.note : result.errors?.[0]?.message
      const text = [test.module.relativeModuleId, test.fullName, reason].filter(Boolean).join(': ')
      appendFileSync(file, `${result.state} ${text.replace(/[\p{Cc}\s]+/gu, ' ').slice(0, 1_000)}\n`)
    },
  }
}
