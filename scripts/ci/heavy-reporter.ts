import type { Reporter, TestCase } from 'vitest/node'

/** True if a test did not run because of its `heavy` tag. One that lacks a program says so in a note. */
export function isLeftOut(test: TestCase): boolean {
  const result = test.result()
  return result.state === 'skipped' && result.note === undefined && test.tags.includes('heavy')
}

/** Explains the skips in Vitest's summary, which would otherwise look like broken tests. */
export function heavyReporter(command: string): Reporter {
  return {
    onTestRunEnd(modules) {
      const { length } = modules.flatMap((module) => [...module.children.allTests()]).filter(isLeftOut)
      if (length > 0)
        console.log(`Heavy tests skipped to keep this run fast: ${length}. To include them, run ${command}\n`)
    },
  }
}
