import type { Config } from './config.ts'

type Shared = Pick<
  Config,
  'adminKey' | 'logEntriesMax' | 'logMs' | 'logBytesMax' | 'prometheus' | 'rulesetBytesMax' | 'serverNamespaces'
>

/** Returns the values that must be equal on all nodes, by the name of their option. Contains no key. */
export function sharedSettings(config: Shared): Readonly<Record<string, string>> {
  const { adminKey, logEntriesMax, logMs, logBytesMax, rulesetBytesMax, serverNamespaces } = config
  return {
    // A node without a key accepts every request, and its writes reach the others.
    'admin-key': adminKey === undefined ? 'none' : 'set',
    'log-entries-max': `${logEntriesMax}`,
    'log-mb-max': `${logBytesMax / 1e6}`,
    'log-days': `${logMs / 86_400_000}`,
    'prometheus-url': config.prometheus ? 'set' : 'none',
    'ruleset-mb-max': `${rulesetBytesMax / 1e6}`,
    'server-namespaces': [...serverNamespaces].sort().join(',') || 'none',
  }
}
