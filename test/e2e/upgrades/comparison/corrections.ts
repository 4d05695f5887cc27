import { isRequest } from '../../../support/generators/steps.ts'
import type { Difference, Task } from './compare-programs.ts'

/** A wrong result of an earlier release. */
interface Correction {
  /** Default: all. */
  readonly release?: string
  readonly step: RegExp
  readonly change: RegExp
  readonly reason: string
}

const corrections: readonly Correction[] = [
  {
    step: /(flags-mesh \["import",|POST \/import).*"features":/,
    change: /^evaluations differ for (?!.* in default )/,
    reason: "Another server's file erased the settings of the environments that it did not name.",
  },
  {
    step: /flags-mesh \["user",/,
    change: /^output: body\.places had|^status was 0 and is 1 .*is not completely removed/s,
    reason: 'The search for a user omitted proposals, and a removal succeeded although places still named the user.',
  },
  {
    release: '8042f97',
    step: /^(tester|developer|releaser): /,
    change: /^output: \S*\.(updatedBy|createdBy) was ".*" and is (undefined|"")$/,
    reason: 'Keys for some environments saw authors, although the documentation promised otherwise.',
  },
  {
    release: '8042f97',
    step: /"enabled":false|flags-mesh \["(off|set)",/,
    change: /^output: body.updatedBy was/,
    reason: 'A switch-off of a flag that was already off was not recorded, so a concurrent write could undo it.',
  },
  {
    release: '8042f97',
    step: /flags-mesh \["(audit|history)",/,
    change: /^output/,
    reason: 'Repeated switch-offs and new environments had no entries, and keys for one environment saw authors.',
  },
  {
    release: '8042f97',
    step: /flags-mesh \["rule","remove",/,
    change: /^status was 1 \(\S+ has no rule .* and is 0$/s,
    reason: 'For a former key, the command read the rules of the forwarding flag instead of those of the renamed one.',
  },
  {
    release: '8042f97',
    step: /flags-mesh \["user","42",/,
    change: /^output: body\.(removed|places\.\d+\.isRemovable was true)/,
    reason: 'The removal of a user also removed a company with the same id from conditions.',
  },
  {
    release: '8042f97',
    step: /flags-mesh \["rule","add",/,
    change: /^(evaluations differ|output: \S*rules\[\d+\])/,
    reason: 'A new rule came after the rule that keeps existing users, and had no effect for them.',
  },
  {
    release: '8042f97',
    step: /flags-mesh \["restore",/,
    change: /^(status was 1 .*must match.* and is 0$|evaluations differ for Old_Flag)/s,
    reason: 'A deleted flag could not be restored if its key was older than the pattern of its namespace.',
  },
  {
    release: '8042f97',
    step: /flags-mesh \["rename",/,
    change: /^evaluations differ/,
    reason: 'The former key of a flag was off in created environments.',
  },
  {
    release: '8042f97',
    step: /flags-mesh \["(on|create)",.*\(terminal/,
    change: /^(status was waiting|evaluations differ)/,
    reason: 'The commands waited for an answer, unlike in earlier releases.',
  },
  {
    release: '8042f97',
    step: /flags-mesh \["people","end",/,
    change: /^status was 1 .*No person named.* and is 0$/s,
    reason: 'An unknown name was an error, unlike in earlier releases. It now has a warning.',
  },
  {
    release: '8042f97',
    step: /PATCH \/flags\?.*from=|flags-mesh \["(environments",")?copy",/,
    change: /^status was (200|0) and is .*restricted to the environment/s,
    reason: 'A copy to an environment that the key does not see succeeded, and changed nothing.',
  },
]

export function isCorrected(release: string, difference: Difference): boolean {
  return corrections.some(
    ({ release: own = release, step, change }) =>
      own === release && step.test(difference.step) && change.test(difference.change),
  )
}

/**
 * Removes what 8042f97 has broken in every case: `environment`, `login`, and variables with a profile. The comparison
 * with the last release covers them.
 */
export function comparableTasks(release: string, tasks: readonly Task[]): readonly Task[] {
  if (release !== '8042f97') return tasks
  return tasks
    .filter(({ steps }) => steps.every((step) => isRequest(step) || !/^(environment|login)$/.test(step.argv[0] ?? '')))
    .map(({ steps, surroundings }) => ({ steps, surroundings: { ...surroundings, scope: 'variables' } }))
}
