import { type TestFunction, test } from 'vitest'

/** Returns `test` for tests that need an ability of the machine. Without it, they are skipped with its name. */
export function testWith(ability: string, isPresent: unknown): (name: string, body: TestFunction) => void {
  return (name, body) => test(name, isPresent ? body : ({ skip }) => skip(`needs ${ability}`))
}
