import type { Command } from 'commander'
import { isObject } from '../../../base/is-object.ts'
import type { FlagDefinition, SegmentDefinition } from '../../../evaluation/model/model.ts'
import { reasonOption, type Session, type Start, talking } from '../../connection/session.ts'
import { confirmed } from '../../input/confirm.ts'
import { formatTable } from '../../output/table.ts'

interface UserOptions {
  readonly remove?: boolean
  readonly yes?: boolean
  readonly reason: string
}

/** A place that names a user. */
interface Place {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  readonly path: string
  /** False if other users would get another variation without it: only a person can decide what replaces it. */
  readonly isRemovable: boolean
}

const byHand = 'Change these places by hand:\n'

const listOperators = new Set(['eq', 'neq', 'in', 'notIn'])

/** `user`. */
export function addUserCommand(program: Command, start: Start): void {
  const command = program
    .command('user')
    .description(
      'find a user in all flags and segments, and remove them, for example after a request to delete their data',
    )
    .argument('<id>', 'id, email address or any other value that identifies the user')
    .option('--remove', 'remove the user')
    .option('--yes', 'skip the confirmation')
    .addOption(reasonOption().default('Remove a user'))
  talking(command, 'namespace').action(
    start(async (session, id: string, options: UserOptions) => {
      const { api, namespace, print, terminal } = session
      const document = (await api.request({ method: 'GET', path: '/export', query: { namespace } })) as Document
      const places: Place[] = []
      const flags = document.flags.map((flag) => without(id, { kind: 'flag', resource: flag }, places))
      const segments = document.segments.map((segment) => without(id, { kind: 'segment', resource: segment }, places))
      const [removable, others] = [places.filter((one) => one.isRemovable), places.filter((one) => !one.isRemovable)]
      if (!options.remove || removable.length === 0) {
        const isLeft = options.remove && others.length > 0
        return print({ places }, () => `${isLeft ? `Nothing was removed. ${byHand}` : ''}${tableOf(id, places)}`)
      }
      terminal.err(tableOf(id, removable))
      await confirmed(`Remove ${id} from these places?`, terminal, options.yes)
      const isChanged = (kind: Place['kind'], { namespace, key }: Named) =>
        removable.some((one) => one.kind === kind && one.namespace === namespace && one.key === key)
      const changed = {
        flags: flags.filter((flag) => isChanged('flag', flag)),
        segments: segments.filter((segment) => isChanged('segment', segment)),
      }
      await writeUnlessChanged(session, changed, options.reason)
      const rest = others.length === 0 ? '' : `\n${byHand}${tableOf(id, others)}`
      await print({ removed: removable, left: others }, () => `Removed ${id} from ${removable.length} places.${rest}\n`)
    }),
  )
}

type Named = Pick<FlagDefinition, 'namespace' | 'key'>

interface Document {
  readonly flags: readonly FlagDefinition[]
  readonly segments: readonly SegmentDefinition[]
}

/** Writes all changes, or none if one of the resources has changed since the export. */
export async function writeUnlessChanged({ api }: Session, document: Document, reason: string): Promise<void> {
  const body = JSON.stringify(document)
  const post = (query: Readonly<Record<string, string>>, ifMatch?: string) =>
    api.request({ method: 'POST', path: '/import', query, body, ...(ifMatch !== undefined && { ifMatch }) })
  const { plan } = (await post({ dryRun: 'true' })) as { readonly plan: string }
  await post({ reason }, plan)
}

/** Shorter ids are parts of too many texts. */
const idCharactersMin = 3

/** The end of a text before an id, and the beginning of a text after it, that belong to a longer id. */
const [longerBefore, longerAfter] = [/[\p{L}\p{N}_.@+-]$/u, /^(?:[\p{L}\p{N}_@+-]|\.[\p{L}\p{N}])/u]

/**
 * Returns a function that finds an id within a text, such as a description, and in another case. Such a text can mean
 * another user, so only a person can change it.
 */
function findMention(id: string): (value: unknown) => boolean {
  if (id.length < idCharactersMin) return (value) => value === id
  const wanted = id.toLowerCase()
  return (value) => {
    const text = typeof value === 'string' ? value.toLowerCase() : ''
    for (let at = text.indexOf(wanted); at >= 0; at = text.indexOf(wanted, at + 1)) {
      const end = at + wanted.length
      if (!longerBefore.test(text.slice(Math.max(0, at - 2), at)) && !longerAfter.test(text.slice(end, end + 3)))
        return true
    }
    return false
  }
}

/** Returns a definition without the user, and adds the places that name them. */
function without<T extends Named>(
  id: string,
  { kind, resource }: { readonly kind: Place['kind']; readonly resource: T },
  places: Place[],
): T {
  const { namespace, key } = resource
  const note = (path: string, isRemovable: boolean) => places.push({ kind, namespace, key, path, isRemovable })
  const isMentioned = findMention(id)

  function strip(value: unknown, path: string): unknown {
    if (Array.isArray(value)) {
      if (!value.some((one) => String(one) === id && !isObject(one)))
        return value.map((one, i) => strip(one, `${path}[${i}]`))
      const rest = value.filter((one) => String(one) !== id)
      // A condition without values is invalid, and a rule without its condition would match everyone. Other lists, such
      // as tags and the values of variations, are not about users.
      const isRemovable = /^(?:included|excluded)$/.test(path) || (isCondition(path) && rest.length > 0)
      note(path, isRemovable)
      if (isRemovable && rest.some(isMentioned)) note(path, false)
      return isRemovable ? rest : value
    }
    if (!isObject(value)) {
      if (isMentioned(value)) note(path, false)
      return value
    }
    // Only these operators accept a list of any length.
    if (typeof value.op === 'string' && !listOperators.has(value.op)) {
      if (JSON.stringify(value).includes(JSON.stringify(id))) note(path, false)
      return value
    }
    const kept = Object.entries(value).filter(([name]) => !(name === id && /(?:^|\.)overrides\./.test(`${path}.`)))
    if (kept.length < Object.keys(value).length) note(path, true)
    if (kept.some(([name]) => isMentioned(name))) note(path, false)
    return Object.fromEntries(kept.map(([name, one]) => [name, strip(one, path === '' ? name : `${path}.${name}`)]))
  }

  return strip(resource, '') as T
}

/** True for the values of a condition, also within `all`, `any` and `not`. */
function isCondition(path: string): boolean {
  return path.endsWith('.values') && /(?:^|\.)if[.[]/.test(path) && !path.startsWith('variations.')
}

function tableOf(id: string, places: readonly Place[]): string {
  if (places.length === 0) return `No flag or segment names ${id}.\n`
  return formatTable([
    ['KIND', 'NAMESPACE', 'KEY', 'PLACE'],
    ...places.map(({ kind, namespace, key, path }) => [kind, namespace, key, path]),
  ])
}
