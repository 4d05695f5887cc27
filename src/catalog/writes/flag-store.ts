import { withSalt } from '../../authoring/edits/renamed.ts'
import { isObject } from '../../base/is-object.ts'
import { defaultEnvironment, toFlagPatch } from '../../evaluation/model/effective-settings.ts'
import { resolveCurrentKey } from '../../evaluation/model/former-key.ts'
import type { Flag, FlagDefinition } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { environmentPatch, environmentReplaced, findViewedEnvironment } from '../model/environment-writes.ts'
import { findNewKey } from '../model/former-definition.ts'
import { namedByDefinition, namedByPatch, namedByRequest, resolveEnvironment } from './declared-environments.ts'
import { intentOfDefinition, intentOfPatch, type SwitchIntent } from './stops/intent.ts'
import type { Draft, DraftedChange, ResourceStore, Written } from './types.ts'
import type { Preview } from './write-checker.ts'
import type { WriteOptions } from './write-options.ts'

type Flags = ResourceStore<Flag, FlagDefinition>

/** Takes keys and environments as the caller gave them, and resolves both inside the write. */
export interface FlagStore extends Omit<Flags, 'revise'> {
  /** Changes the settings of one environment. `next` returns the whole flag. */
  revise(
    namespace: string,
    key: string,
    next: (stored: Flag, environment: string) => unknown,
    options: WriteOptions,
  ): Promise<Written<Flag>>
  /** Returns what `put` or `patch` would store, and everything that their checks find. */
  whatIf(
    namespace: string,
    change: DraftedChange,
    options: WriteOptions,
  ): Promise<Draft<FlagDefinition> & Preview<FlagDefinition>>
}

export function createFlagStore(flags: Flags, ruleset: Ruleset): FlagStore {
  function planPatch(namespace: string, key: string, body: unknown, options: WriteOptions) {
    const environment = resolveEnvironment(ruleset, options, [body])
    const patch = environmentPatch(environment, body)
    const named = namedByPatch(ruleset, { ...options, namespace, environment }, patch)
    const intended = withIntent(options, { ...intentOfPatch(patch, options), named })
    return { key: followRename(ruleset, namespace, key, options), environment, patch, intended }
  }

  /** A whole definition under a former key defines the renamed flag, whose users keep their variations. */
  function draftRenamed(namespace: string, key: unknown, body: unknown, { permissions }: WriteOptions) {
    const newKey = isObject(body) && (body.key ?? key) === key && findNewKey(ruleset, namespace, key, body)
    if (!newKey) return undefined
    const draft = flags.draft(namespace, { body: { ...body, key: newKey } }, permissions)
    return { ...draft, definition: withSalt(draft.definition, String(key)) }
  }

  return {
    ...flags,

    create: (namespace, body, options) =>
      flags.create(namespace, body, withIntent(options, { isDirect: true, named: namedByDefinition(body) })),

    async put(namespace, key, body, options) {
      const environment = findViewedEnvironment(body, options.environment)
      const revise = (next: (stored: Flag) => unknown, intended: WriteOptions) =>
        flags.revise(namespace, followRename(ruleset, namespace, key, options), next, intended)
      if (environment !== undefined) {
        const named = namedByRequest(ruleset, { ...options, namespace, environment })
        const intended = withIntent(options, { ...intentOfSettings(environment, body), named })
        return { ...(await revise(environmentReplaced(environment, body), intended)), environment }
      }
      const intended = defining(body, options)
      const renamed = draftRenamed(namespace, key, body, options)
      if (renamed) return revise(() => renamed.definition, intended)
      // A restricted key must not replace the environments that it cannot see.
      if (options.permissions.environments && flags.get(namespace, key))
        return flags.revise(namespace, key, () => body, intended)
      return flags.put(namespace, key, body, intended)
    },

    async patch(namespace, givenKey, body, options) {
      const { key, environment, patch, intended } = planPatch(namespace, givenKey, body, options)
      return { ...(await flags.patch(namespace, key, patch, intended)), environment }
    },

    async revise(namespace, givenKey, next, options) {
      const environment = resolveEnvironment(ruleset, options)
      const named = namedByRequest(ruleset, { ...options, namespace, environment })
      const key = followRename(ruleset, namespace, givenKey, options)
      const intended = withIntent(options, { isDirect: true, named })
      return flags.revise(namespace, key, (stored) => next(stored, environment ?? defaultEnvironment), intended)
    },

    rollback: (namespace, key, version, options) =>
      flags.rollback(namespace, key, version, withIntent(options, { named: 'earlier-version', returnsTo: version })),

    async whatIf(namespace, change, options) {
      if ('patch' in change) {
        const { key, patch, intended } = planPatch(namespace, change.key, change.patch, options)
        const draft = flags.draft(namespace, { key, patch }, options.permissions)
        return { ...draft, ...(await flags.preview(draft.definition, intended)) }
      }
      const { body } = change
      const renamed = isObject(body) ? draftRenamed(namespace, body.key, body, options) : undefined
      const draft = renamed ?? flags.draft(namespace, change, options.permissions)
      return { ...draft, ...(await flags.preview(draft.definition, defining(body, options))) }
    },
  }
}

/** Returns the key of the flag that a write changes, and tells the caller if it gave a former key. */
export function followRename(
  ruleset: Pick<Ruleset, 'flag'>,
  namespace: string,
  key: string,
  { onRenamed }: WriteOptions,
): string {
  const current = resolveCurrentKey(key, (name) => ruleset.flag(namespace, name))
  if (current !== key) onRenamed?.(key, current)
  return current
}

/** Alerts and automation state their own intent. Everyone else's follows from the request. */
function withIntent(options: WriteOptions, intent: SwitchIntent): WriteOptions {
  return { ...options, getIntent: options.getIntent ?? (() => intent) }
}

function defining(body: unknown, options: WriteOptions): WriteOptions {
  return withIntent(options, { ...intentOfDefinition(body), named: namedByDefinition(body) })
}

function intentOfSettings(environment: string, settings: unknown): SwitchIntent {
  if (!isObject(settings)) return {}
  const patch = toFlagPatch(environment, { enabled: settings.enabled })
  // The flag as seen in an environment also shows what it inherits.
  return settings.environment === undefined
    ? intentOfPatch(patch)
    : intentOfDefinition({ ...patch, version: settings.version })
}
