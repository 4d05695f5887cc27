import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { propertyColumn } from '../../evaluation/model/flag-properties.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'

const labels: Readonly<Record<string, string>> = {
  ...propertyColumn('label'),
  included: 'Included users',
  excluded: 'Excluded users',
  if: 'Condition',
}

/** Returns the name that users see for a property of a flag or segment. */
export function partLabel(name: string): string {
  return Object.hasOwn(labels, name) ? (labels[name] as string) : name
}

/** Labels the fallthrough: `Everyone else` after rules or individual targets, and `Everyone` otherwise. */
export function fallthroughLabel(flag: FlagDefinition, environment = 'default'): string {
  const { rules = [], overrides = {} } = getEffectiveSettings(flag, environment).targeting
  return rules.length + Object.keys(overrides).length > 0 ? partLabel('fallthrough') : 'Everyone'
}

/**
 * Separates the flag or segment from a path in a file or a batch, such as `flags[0].rules[1]` or `flags["a.b"].rules`.
 * `resource` names it by its position or its key: `flag 1 of the file`, or `the flag a.b`.
 */
export function splitResourcePath(path: string): {
  readonly resource?: string
  readonly key?: string | undefined
  readonly rest: string
} {
  const [, kind, index, quoted, plain, rest = ''] =
    /^(flag|segment)s(?:\[(\d+)\]|\["([^"]*)"\]|\.([\w$-]+))(?:\.(.*))?$/.exec(path) ?? []
  if (kind === undefined) return { rest: path }
  const key = quoted ?? plain
  return { resource: key === undefined ? `${kind} ${Number(index) + 1} of the file` : `the ${kind} ${key}`, key, rest }
}

/** Separates the environment from a path such as `environments.qa.rules[1]` or `environments["eu.prod"].rules`. */
export function splitEnvironmentPath(path: string): {
  readonly environment: string | undefined
  readonly rest: string
} {
  const [, plain, quoted, rest = path] = /^environments(?:\.([\w$-]+)|\["([^"]*)"\])\.(.*)$/.exec(path) ?? []
  return { environment: plain ?? quoted, rest }
}

/** Returns the label of the part that a path is in: `Rule 2` for `environments.qa.rules[1].if.values`. */
export function pathLabel(path: string): string {
  const { rest } = splitEnvironmentPath(path)
  const [, part = '', index] = /^(\w+)(?:\[(\d+)\])?/.exec(rest) ?? []
  // The values of JSON variations have fields of their own.
  if (part === 'variations' && rest !== part) return `Variation ${rest.replace(/^variations\.?/, '')}`
  return part === 'rules' && index !== undefined ? `Rule ${Number(index) + 1}` : partLabel(part)
}
