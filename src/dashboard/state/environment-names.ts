import { isProduction } from '../../base/production.ts'
/**
 * Returns the environment of a new tab: the last choice, otherwise `default`, the first one. Returns production only if
 * the key sees nothing else.
 */
export function startEnvironment(known: readonly string[], last: string): string {
  const harmless = known.filter((name) => !isProduction(name))
  return (harmless.includes(last) ? last : harmless[0]) ?? known[0] ?? 'default'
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
