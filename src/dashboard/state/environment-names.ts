import { isProduction } from '../../base/production.ts'
/** An environment with its recent evaluations. */
export interface EnvironmentUse {
  readonly name: string
  readonly startsOff: boolean
  readonly evaluations: number
}

/**
 * Returns the environments that no service uses. Manual tests end up in `default`, so it needs 1% of all evaluations to
 * count as used. Before the first evaluation, it counts as unused if the team has created environments.
 */
export function findUnusedEnvironments(all: readonly EnvironmentUse[]): readonly string[] {
  const total = all.reduce((sum, { evaluations }) => sum + evaluations, 0)
  if (total === 0) return all.some(({ startsOff }) => startsOff) ? ['default'] : []
  return all
    .filter(({ name, evaluations }) => evaluations <= (name === 'default' ? total / 100 : 0))
    .map(({ name }) => name)
}

/**
 * Picks a new tab's environment: the last one chosen, or else the first that services use. It only picks production if
 * they use nothing else.
 */
export function pickInitialEnvironment(known: readonly string[], last: string, unused: readonly string[] = []): string {
  if (known.includes(last) && !isProduction(last)) return last
  const used = known.filter((name) => !unused.includes(name))
  const candidates = used.length > 0 ? used : known
  return candidates.find((name) => !isProduction(name)) ?? candidates[0] ?? 'default'
}

/** Returns the URL with the namespace, unless it is `default`, and the environment, unless it is not selected yet. */
export function withScope(url: string, namespace: string, environment: string | undefined): string {
  const [path = '', query] = url.split('?', 2)
  const parameters = new URLSearchParams(query)
  if (namespace === 'default') parameters.delete('namespace')
  else parameters.set('namespace', namespace)
  if (environment !== undefined) parameters.set('env', environment)
  return parameters.size > 0 ? `${path}?${parameters}` : path
}
