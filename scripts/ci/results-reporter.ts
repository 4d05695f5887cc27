import { appendFileSync } from 'node:fs'
import type { Reporter } from 'vitest/node'
import { isLeftOut } from './heavy-reporter.ts'

/** Adds a line for each test, and each file's duration, to the file from which `.ci/run` writes its summary. */
export function resultsReporter(file: string): Reporter {
  function append(state: string, ...parts: readonly (string | undefined)[]): void {
    const text = parts.filter(Boolean).join(': ')
    appendFileSync(file, `${state} ${text.replace(/[\p{Cc}\s]+/gu, ' ').slice(0, 1_000)}\n`)
  }

  return {
    onTestCaseResult(test) {
      const result = test.result()
      const [error] = result.errors ?? []
      const reason = result.state === 'skipped' ? result.note : error?.message
      // Vitest truncates long values in its messages.
      const actual = reason?.includes('…') ? error?.actual : undefined
      append(isLeftOut(test) ? 'heavy' : result.state, test.module.relativeModuleId, test.fullName, reason, actual)
    },
    onTestModuleEnd(module) {
      const { collectDuration, duration } = module.diagnostic()
      append('took', `${Math.round((collectDuration + duration) / 1_000)} ${module.relativeModuleId}`)
    },
    onTestRunEnd(modules, unhandledErrors) {
      for (const module of modules)
        for (const suite of [module, ...module.children.allSuites()])
          for (const { message } of suite.errors()) append('failed', module.relativeModuleId, message)
      for (const { stack, message } of unhandledErrors) append('failed', 'outside a test', stack ?? message)
    },
  }
}
