import type { Command } from 'commander'
import { isObject } from '../../../base/is-object.ts'
import { assignedAttribute, assignedText } from '../../../evaluation/model/edits/existing-users.ts'
import type { FlagDefinition, SegmentDefinition } from '../../../evaluation/model/model.ts'
import type { ApiResponse } from '../../../schemas/responses.ts'
import { CommandError, RejectedError } from '../../command-error.ts'
import { reasonOption, type Session, type Start, scopeOptions, talking } from '../../connection/session.ts'
import { writeUnlessChanged } from '../access/user.ts'
import { renamedFrom } from '../changes/history.ts'

interface Document {
  readonly flags: readonly FlagDefinition[]
  readonly segments: readonly SegmentDefinition[]
}

/** `rename`. */
export function addRenameCommand(program: Command, start: Start): void {
  const command = program
    .command('rename')
    .argument('<old>', 'key of the flag')
    .argument('<new>', 'new key')
    .description('rename a flag. All users keep their variation, and the old key serves the same until you delete it')
    .addOption(reasonOption())
  talking(command, 'namespace').action(
    start(async (session, old: string, next: string, { reason }: { readonly reason?: string }) => {
      const { api, print, namespace = 'default' } = session
      const document = (await api.request({ method: 'GET', path: '/export', query: { namespace } })) as Document
      const flag = document.flags.find(({ key }) => key === old)
      if (!flag) throw new CommandError(`There is no flag ${old}.`)
      if (document.flags.some(({ key }) => key === next)) throw new CommandError(`There is already a flag ${next}.`)
      const isReferring = (one: object) => JSON.stringify(one) !== JSON.stringify(renamed(one, old, next))
      const changed = {
        flags: [
          { ...(renamed(withSalt(flag, old), old, next) as FlagDefinition), key: next },
          ...document.flags.filter((one) => one !== flag && isReferring(one)).map((one) => renamed(one, old, next)),
          alias(flag, next),
        ],
        segments: document.segments.filter(isReferring).map((one) => renamed(one, old, next)),
      } as Document
      await writeUnlessChanged(session, changed, [renamedFrom + old, reason].filter(Boolean).join(': '))
      const uses = changed.flags.length - 2 + changed.segments.length
      if (JSON.stringify(flag).includes('"fractional"'))
        session.warn(`JsonLogic with "fractional" can assign users by the key. Compare ${old} and ${next}.`)
      if (flag.experiment) session.warn(`The experiment of ${old} starts again, with the users of ${next}.`)
      for (const warning of await alertWarnings(session, old, next)) session.warn(warning)
      const others = uses === 0 ? '' : `, also in ${uses} flags and segments that refer to it`
      const scope = scopeOptions(session)
      await print({ key: next, formerKey: old, references: uses }, () =>
        [
          `Renamed ${old} to ${next}${others}.`,
          `${old} still works, and serves the same.`,
          `Delete it when no program uses it: flags-mesh usage ${old}${scope}`,
          '',
        ].join('\n'),
      )
    }),
  )
}

/** Returns warnings about alerts, which would turn off only the former key. */
async function alertWarnings({ api, namespace = 'default' }: Session, old: string, next: string): Promise<string[]> {
  try {
    const { keys } = (await api.request({ method: 'GET', path: '/keys' })) as ApiResponse<'keys'>
    const isAbout = ({ alert, namespaces = ['default'] }: (typeof keys)[number]) =>
      alert?.flag === old && namespaces.includes(namespace)
    return keys
      .filter(isAbout)
      .map(({ name }) => `the alert ${name} still turns off only ${old}. Create a key for ${next} in its place`)
  } catch (error) {
    if (!(error instanceof RejectedError)) throw error
    return [`alerts that turn off ${old} do not turn off ${next}. An administrator can create new keys for them`]
  }
}

/** Returns the flag of the former key, which serves the variation of the new one. */
function alias(flag: FlagDefinition, next: string): FlagDefinition {
  const { environments, experiment, overrides, prerequisites, rules, switchSchedule, ...shared } = flag
  const names = Object.keys(flag.variations)
  const off = flag.offVariation ?? (names.at(-1) as string)
  const others = names.filter((name) => name !== off)
  const [only = off] = others
  // SDKs of other servers know prerequisites, but no conditions on flags.
  if (others.length <= 1)
    return {
      ...shared,
      enabled: true,
      offVariation: off,
      fallthrough: { variation: only },
      prerequisites: [{ flag: next, variations: [only] }],
    }
  return {
    ...shared,
    enabled: true,
    fallthrough: { variation: off },
    rules: others.map((variation) => ({ if: { flag: next, variations: [variation] }, serve: { variation } })),
  }
}

/** Adds the key as the salt of all rollouts without one, which determines the variation of each user. */
function withSalt<T>(value: T, key: string): T {
  if (Array.isArray(value)) return value.map((one) => withSalt(one, key)) as T
  if (!isObject(value)) return value
  const entries = Object.entries(value).map(([name, one]) => {
    if (name !== 'rollout' || !isObject(one)) return [name, name === 'variations' ? one : withSalt(one, key)]
    return [name, { salt: one.algorithm === 'launchdarkly' ? `${key}.${key}` : key, ...one }]
  })
  return Object.fromEntries(entries)
}

/** Replaces the key in prerequisites and conditions. Stored variations of users apply under both keys. */
function renamed(value: unknown, old: string, next: string): unknown {
  if (Array.isArray(value)) return value.map((one) => renamed(one, old, next))
  if (!isObject(value)) return value
  if (value.attribute === assignedAttribute && Array.isArray(value.values)) {
    const added = value.values.filter((one) => String(one).startsWith(assignedText(old, '')))
    return { ...value, values: [...value.values, ...added.map((one) => next + String(one).slice(old.length))] }
  }
  const isReference = value.flag === old && Array.isArray(value.variations)
  const entries = Object.entries(isReference ? { ...value, flag: next } : value)
  // The values of variations and the metadata can contain anything.
  const isFree = (name: string, one: unknown) => name === 'metadata' || (name === 'variations' && isObject(one))
  return Object.fromEntries(entries.map(([name, one]) => [name, isFree(name, one) ? one : renamed(one, old, next)]))
}
