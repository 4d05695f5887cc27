import fc from 'fast-check'
import { caller } from '../../../support/generators/callers.ts'
import { commandLines, readingCommandLine, rulesetCommandLines } from '../../../support/generators/command-lines.ts'
import { company } from '../../../support/generators/companies.ts'
import { requests, rulesetRequests } from '../../../support/generators/requests.ts'
import type { Generators } from '../../../support/generators/steps.ts'
import type { Task } from './compare-programs.ts'
import type { Surroundings } from './surroundings.ts'

/** Each command runs in all of these. */
const everySurroundings: readonly Surroundings[] = [
  { input: 'terminal', scope: 'variables' },
  { input: 'script', scope: 'profile' },
]

/** Earlier releases lack `init` and overrides. */
const {
  init: _command,
  'POST /init': _request,
  'segments promote': _promote,
  'POST /segments/{key}/promote': _promotion,
  ...released
} = { ...requests, ...commandLines }

/** The generators of the comparison, by operation or command. */
export const generators: Generators = {
  ...released,
  reading: readingCommandLine,
  login: caller.map((one) => [{ caller: one, argv: ['login', '$FLAGS_URL', '--name', 'home'] }]),
}

/** Without protections and freezes, which would reject most steps. Later tasks add them. */
const openCompany = company.map((all) => all.filter(({ path }) => !/^\/(protections|freezes)\//.test(path)))

/**
 * Returns a company, and one task of each request, and of each command for all surroundings. Changes of flags and
 * segments come first, in random order.
 */
export function drawTasks(chosen: Generators, seed: number) {
  const shuffled = (isRuleset: boolean) => {
    const own = Object.entries(chosen).filter(
      ([name]) => (name in rulesetRequests || name in rulesetCommandLines) === isRuleset,
    )
    const tasks = own.flatMap(([name, generator]) =>
      everySurroundings
        .slice(name in requests ? -1 : 0)
        .map((surroundings) => generator.map((steps): Task => ({ steps, surroundings }))),
    )
    return fc.tuple(...tasks).chain((all) => fc.shuffledSubarray(all, { minLength: all.length }))
  }
  const tasks = fc.tuple(shuffled(true), shuffled(false)).map((parts) => parts.flat())
  const [drawn] = fc.sample(fc.record({ company: openCompany, tasks }), { seed, numRuns: 1, unbiased: true })
  return drawn as NonNullable<typeof drawn>
}
