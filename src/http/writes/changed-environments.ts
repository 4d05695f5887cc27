import type { FastifyRequest, onSendHookHandler } from 'fastify'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { affects, findUsedSegments } from '../../catalog/writes/protected-effects.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { warnAfterWrites } from '../add-warning.ts'
import type { App } from '../types.ts'

/** Maximum characters of the header. Proxies reject responses with more than 4 KB of headers. */
const charactersMax = 2_000

const flagsMax = 10

const changesOf = new WeakMap<FastifyRequest, readonly ResourceChange[]>()

/** Remembers a write's changes if the request asks for the environments that they affect. */
export function noteChanges(request: FastifyRequest, changes: readonly ResourceChange[]): void {
  if (request.headers['flags-report'] === 'environments') changesOf.set(request, changes)
}

/**
 * Adds the `Flags-Environments` header to writes that ask for it. It lists the environments where applications may get
 * different values, including through inheritance and segments. For a small write, `Flags-Changed` lists the flags.
 * Covers all routes that are registered later.
 */
export function reportChangedEnvironments(app: App, ruleset: Ruleset): void {
  const report: onSendHookHandler = (request, reply, payload, done) => {
    const changes = changesOf.get(request)
    if (!changes || reply.statusCode >= 300) return done(null, payload)
    yieldEvery(listChangedEnvironments(ruleset, changes, request.permissions)).then((names) => {
      const list = [...names].sort().map(encodeURIComponent).join(',')
      const shown = list.length > charactersMax ? list.slice(0, list.lastIndexOf(',', charactersMax)) : list
      if (shown !== '') reply.header('flags-environments', shown)
      const flags = changedFlags(changes)
      if (flags !== '' && shown.length + flags.length <= charactersMax) reply.header('flags-changed', flags)
      done(null, payload)
    }, done)
  }
  warnAfterWrites(app, report)
}

/** Returns `NAMESPACE/KEY` for each flag that was written, or '' if there are too many. */
function changedFlags(changes: readonly ResourceChange[]): string {
  const flags = changes.filter(({ kind, after }) => kind === 'flag' && after)
  if (flags.length > flagsMax) return ''
  return flags.map(({ namespace, key }) => [namespace, key].map(encodeURIComponent).join('/')).join()
}

export function* listChangedEnvironments(
  ruleset: Pick<Ruleset, 'flags' | 'segment' | 'others'>,
  changes: readonly ResourceChange[],
  permissions: Permissions,
): Generator<undefined, ReadonlySet<string>> {
  const changed = new Set<string>()
  for (const [namespace, own] of Map.groupBy(changes, (change) => change.namespace)) {
    for (const name of [defaultEnvironment, ...ruleset.others(namespace).environments.keys()]) {
      if (!permissions.seesEnvironment(name)) continue
      let used: ReadonlySet<string> | undefined
      const isUsed = (segment: string) => {
        used ??= findUsedSegments(ruleset, namespace, name)
        return used.has(segment)
      }
      for (const change of own) {
        if (changed.has(name)) break
        if (affects(change, name, isUsed)) changed.add(name)
        yield
      }
    }
  }
  return changed
}
