import { isObject } from '../../../base/is-object.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'

export interface User {
  /** An id, an email address or any other value that identifies the user. */
  readonly id: string
  /** Further attributes whose values name users. */
  readonly attributes?: readonly string[] | undefined
}

/** A place that mentions a user. */
export interface Place {
  readonly kind: 'flag' | 'segment' | 'proposal'
  readonly namespace: string
  /** For a proposal, its id. */
  readonly key: string
  readonly path: string
  /** The attribute of a condition or target. */
  readonly attribute?: string
  /** False if other users could get another variation without it: only a person can decide what replaces it. */
  readonly isRemovable: boolean
  /** True if the caller can see this place, but not change it. */
  readonly isReadOnly?: boolean
}

type Named = Pick<FlagDefinition, 'namespace' | 'key'>

const listOperators = new Set(['eq', 'neq', 'in', 'notIn'])
/** Attributes that name one user. The same value of another one, such as `companyId`, means something else. */
const userAttribute =
  /^(?:targetingKey|(?:(?:user|customer|member|visitor)[._]?)?(?:id|key|e?mail|name)|user|customer|member|visitor|login|uid)$/i
/** Attributes that may name a person, such as `ownerId` or `billingEmail`. */
const personAttribute =
  /user|customer|member|visitor|person|employee|account|owner|author|buyer|client|contact|player|subscriber|device|login|mail|phone|uuid/i

/** Shorter ids are parts of too many texts. */
const idCharactersMin = 3

/** The end of a text before an id, and the beginning of a text after it, that belong to a longer id. */
const longerBefore = /[\p{L}\p{N}_.@+-]$/u
const longerAfter = /^(?:[\p{L}\p{N}_@+-]|\.[\p{L}\p{N}])/u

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
export function withoutUser<T extends Named>(
  { id, attributes = [] }: User,
  { kind, resource }: { readonly kind: Place['kind']; readonly resource: T },
  places: Place[],
): T {
  const { namespace, key } = resource
  const note = (path: string, isRemovable: boolean, attribute?: string) =>
    places.push({ kind, namespace, key, path, isRemovable, ...(attribute !== undefined && { attribute }) })
  const namesUsers = (attribute: string) => userAttribute.test(attribute) || attributes.includes(attribute)
  const isMentioned = findMention(id)

  function strip(value: unknown, path: string, attribute?: string): unknown {
    if (Array.isArray(value)) {
      if (!value.some((one) => String(one) === id && !isObject(one)))
        return value.map((one, i) => strip(one, `${path}[${i}]`))
      const rest = value.filter((one) => String(one) !== id)
      // A condition without values is invalid, and a rule without its condition would match everyone. Other lists, such
      // as tags and the values of variations, are not about users.
      const isRemovable =
        /^(?:included|excluded)$/.test(path) || (isCondition(path) && rest.length > 0 && namesUsers(attribute ?? ''))
      note(path, isRemovable, attribute)
      if (isRemovable && rest.some(isMentioned)) note(path, false, attribute)
      return isRemovable ? rest : value
    }
    if (!isObject(value)) {
      if (isMentioned(value)) note(path, false)
      return value
    }
    const compared = typeof value.attribute === 'string' ? value.attribute : undefined
    // Only these operators accept a list of any length.
    if (typeof value.op === 'string' && !listOperators.has(value.op)) {
      if (JSON.stringify(value).includes(JSON.stringify(id))) note(path, false, compared)
      return value
    }
    // Targets are grouped by their attribute.
    const [, ...below] = `.${path}`.split('.overrides.')
    const targeted = below.length > 0 ? below.join('.overrides.') : undefined
    const isTarget = targeted !== undefined && Object.hasOwn(value, id)
    if (isTarget) note(path, namesUsers(targeted), targeted)
    const kept = Object.entries(value).filter(([name]) => !(isTarget && name === id && namesUsers(targeted)))
    if (kept.some(([name]) => !(isTarget && name === id) && isMentioned(name))) note(path, false)
    return Object.fromEntries(
      kept.map(([name, one]) => [name, strip(one, path === '' ? name : `${path}.${name}`, compared)]),
    )
  }

  return strip(resource, '') as T
}

/** True for the values of a condition, also within `all`, `any` and `not`. */
function isCondition(path: string): boolean {
  return path.endsWith('.values') && /(?:^|\.)if[.[]/.test(path) && !path.startsWith('variations.')
}

/** False if the place has the same value for something else, such as a company. */
export function canMeanUser({ attribute }: Place, { attributes = [] }: User): boolean {
  return (
    attribute === undefined ||
    attributes.includes(attribute) ||
    userAttribute.test(attribute) ||
    personAttribute.test(attribute)
  )
}

export interface OpenProposal {
  readonly id: string
  readonly changes: readonly {
    readonly namespace: string
    readonly key: string
    readonly before?: object | null
    readonly after?: object | null
  }[]
}

/** Returns the places in a proposal. Its content cannot change, so a person must withdraw it. */
export function findUserInProposal(user: User, { id, changes }: OpenProposal): readonly Place[] {
  return changes.flatMap(({ namespace, key, before, after }) => {
    const places: Place[] = []
    for (const one of [before, after])
      withoutUser(user, { kind: 'proposal', resource: { ...one, namespace, key } }, places)
    const byPath = new Map(places.map((place) => [`${key}.${place.path}`, place]))
    return Array.from(byPath, ([path, place]) => ({ ...place, key: id, path, isRemovable: false }))
  })
}
