import { keepUnset } from '../../authoring/edits/keep-unset.ts'
import type { Warning } from '../../authoring/warnings/warnings.ts'
import { isObject } from '../../base/is-object.ts'
import { resourceKey } from '../../base/register-keys.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { ResourceModel, Stored } from '../model/resource-model.ts'
import type { BatchDeps, Definition } from './commit.ts'

export interface ParsedDefinition<D> {
  readonly definition: D
  /** For the parts of the body that have no effect. */
  readonly warnings: readonly Warning[]
}

/** Results by resource, each with the body and the state that it depends on. */
export type ParseCache = Map<string, ParsedDefinition<unknown> & { readonly sent: unknown; readonly basis: string }>

export interface DefinitionParserDeps extends Pick<BatchDeps, 'now'> {
  readonly ruleset: Pick<Ruleset, 'startingOff'>
  /** Changes with every setting that parsing can depend on, such as a default hash or the caller's rights. */
  readonly settingsVersion: () => number
}

interface ParseOptions {
  readonly permissions: Permissions
  readonly keepUnset?: boolean | undefined
  readonly parsed?: ParseCache | undefined
}

/**
 * Returns a function that parses the definitions of an import, and throws their errors. It reuses a result until the
 * stored resource or a setting changes, which lets an import do this work before it joins the queue.
 */
export function definitionParser<D extends Definition, T extends D & Stored>(
  { ruleset, settingsVersion, now }: DefinitionParserDeps,
  model: ResourceModel<D, T>,
  defaultNamespace: string,
  { permissions, keepUnset: keepsUnset, parsed = new Map() }: ParseOptions,
): (sent: unknown) => ParsedDefinition<D> {
  return (sent) => {
    const namespace = readNamespace(sent) ?? defaultNamespace
    const key = isObject(sent) && typeof sent.key === 'string' ? sent.key : ''
    const id = resourceKey(model.kind, namespace, key)
    const stored = model.get(namespace, key)
    const basis = `${stored?.version} ${settingsVersion()} ${ruleset.startingOff(namespace)}`
    const known = parsed.get(id)
    if (known?.basis === basis && sameJson(known.sent, sent)) return known as ParsedDefinition<D>
    const seen = stored && permissions.flag(stored)
    const body =
      keepsUnset && seen && isObject(sent) && model.kind === 'flag'
        ? keepUnset(sent, seen as unknown as FlagDefinition, now().wallMs)
        : sent
    const own = parseOver(model, namespace, body, seen)
    // Keeps the environments that the key does not see.
    const definition = model.settle(stored ? permissions.complete(stored, own) : own)
    const result = { definition, warnings: model.ignored(body, definition, stored), sent, basis }
    parsed.set(id, result)
    return result
  }
}

/** Tolerates the issues that the stored definition already has. Most bodies have none, so it tries without it first. */
export function parseOver<D, T extends D & Stored>(
  model: ResourceModel<D, T>,
  namespace: string,
  body: unknown,
  stored?: D,
): D {
  try {
    return model.parseInput(namespace, body)
  } catch (error) {
    if (!stored) throw error
    return model.parseInput(namespace, body, stored)
  }
}

export function readNamespace(body: unknown): string | undefined {
  const namespace = (body as { namespace?: unknown } | null)?.namespace
  return typeof namespace === 'string' ? namespace : undefined
}
