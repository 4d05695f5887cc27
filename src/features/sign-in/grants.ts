import type { Confinement } from '../../base/confinement.ts'
import { FlagsError } from '../../base/errors.ts'
import { grantsMax } from '../../base/limits.ts'
import { type Role, roles } from '../../base/roles.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { byCreation, type Origin } from '../../catalog/writes/register-table.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'
import type { Caller, GrantedRights } from '../../http/access/authenticator.ts'
import { isSameIssuer } from './same-issuer.ts'

/** Grants a role to everyone whose claim, as reported by the identity provider, has a given value. */
export interface NewGrant extends Confinement {
  /** A path, such as `groups` or `realm_access.roles`. */
  readonly claim: string
  /** `*` stands for any characters. */
  readonly value: string
  /** Issuer of the tokens of CI jobs. Absent for people who sign in. */
  readonly issuer?: string
  readonly role: Role
  /** For CI jobs: their changes need no approval, because they are reviewed elsewhere. */
  readonly reviewed?: true
}

export interface Grant extends NewGrant, Origin {
  /** 16 lowercase hex digits. */
  readonly id: string
}

/** The values of each claim, by its path. */
export type Claims = Readonly<Record<string, readonly string[]>>

/** The rights of a person's strongest grants, which supply the default namespace and environment, and of all others. */
export type Rights = GrantedRights & Pick<Caller, 'grants'>

/** Grants as replicated registers. Any node can create, list and delete them. */
export interface Grants {
  /** Throws LIMIT_EXCEEDED. */
  create(grant: NewGrant, options: WriteOptions): Promise<Grant>
  /** Sorted by creation. */
  list(): readonly Grant[]
  /** Throws NOT_FOUND. */
  remove(id: string, options: WriteOptions): Promise<void>
  /**
   * Returns one matching value per grant, which is all that `resolveRights` needs. This keeps sessions small for people
   * who are in hundreds of groups.
   */
  pickMatchingClaims(readClaim: (claim: string) => readonly string[], issuer?: string): Claims
  /** Returns undefined if no grant matches the claims. `without` is the id of a grant to leave out. */
  resolveRights(claims: Claims, issuer?: string, without?: string): Rights | undefined
  /** Returns the id of the grant that decides the role, or undefined if none matches the claims. */
  findStrongestGrantId(claims: Claims, issuer?: string): string | undefined
}

export function createGrants(catalog: Pick<Catalog, 'keys' | 'table'>, newId: () => string): Grants {
  const grants = catalog.table<Grant, { data: NewGrant }>({
    kind: 'grant',
    prefix: 'grant',
    read: readGrant,
    onChange: catalog.keys.notifyChange,
  })
  const list = () => grants.rows().sort(byCreation)
  const matching = (claims: Claims, issuer?: string, without?: string) => {
    const readClaim = (claim: string) => (Object.hasOwn(claims, claim) ? (claims[claim] ?? []) : [])
    return list().filter(
      (one) =>
        isSameIssuer(one.issuer, issuer) &&
        one.id !== without &&
        findMatchingValue(one, readClaim(one.claim)) !== undefined,
    )
  }

  return {
    list,

    async create(wanted, options) {
      if (grants.size >= grantsMax)
        throw new FlagsError('LIMIT_EXCEEDED', `There are ${grantsMax} grants already. Delete one first.`)
      const id = newId()
      return { ...wanted, id, ...(await grants.write(id, { data: wanted }, wanted, options)) }
    },

    async remove(id, options) {
      if (!grants.get(id))
        throw new FlagsError('NOT_FOUND', `There is no grant with the id "${id}".`, {
          apiAdvice: 'GET /grants lists them.',
        })
      await grants.write(id, null, null, options)
    },

    pickMatchingClaims(readClaim, issuer) {
      const found = new Map<string, Set<string>>()
      for (const grant of grants.rows()) {
        const value = isSameIssuer(grant.issuer, issuer) ? findMatchingValue(grant, readClaim(grant.claim)) : undefined
        if (value !== undefined) found.set(grant.claim, (found.get(grant.claim) ?? new Set()).add(value))
      }
      return Object.fromEntries([...found].map(([claim, values]) => [claim, [...values]]))
    },

    resolveRights: (claims, issuer, without) => combineRights(matching(claims, issuer, without)),
    findStrongestGrantId: (claims, issuer) => findStrongestGrant(matching(claims, issuer))?.id,
  }
}

/** Returns a grant with the highest role: one without limits, otherwise the oldest. */
function findStrongestGrant(matching: readonly Grant[]): Grant | undefined {
  const rank = Math.max(...matching.map(({ role }) => roles.indexOf(role)))
  const highest = matching.filter(({ role }) => roles.indexOf(role) === rank)
  return highest.find(({ namespaces, environments }) => !namespaces && !environments) ?? highest[0]
}

function combineRights(matching: readonly Grant[]): Rights | undefined {
  const first = findStrongestGrant(matching)
  if (!first) return undefined
  const { role, environments } = first
  const alike = matching.filter((grant) => grant.role === role && isSameList(grant.environments, environments))
  const namespaces = alike.every((grant) => grant.namespaces)
    ? [...new Set(alike.flatMap((grant) => grant.namespaces ?? []))]
    : undefined
  const reviewed = alike.every((grant) => grant.reviewed) && ({ reviewed: true } as const)
  const grants =
    matching.length > alike.length || matching.some((grant) => grant.reviewed !== first.reviewed)
      ? { grants: matching.map(pickRights) }
      : {}
  return { ...grants, role, ...(namespaces && { namespaces }), ...(environments && { environments }), ...reviewed }
}

function pickRights({ role, namespaces, environments, reviewed }: Grant): GrantedRights {
  return { role, namespaces, environments, reviewed }
}

function isSameList(a: readonly string[] | undefined, b: readonly string[] | undefined): boolean {
  return [...(a ?? [])].sort().join('|') === [...(b ?? [])].sort().join('|')
}

/** Returns the first value that matches the grant. */
function findMatchingValue({ claim, value }: NewGrant, values: readonly string[]): string | undefined {
  // Mail servers ignore case, and providers return addresses as users typed them.
  const plain = (text: string) => (claim === 'email' ? text.toLowerCase() : text)
  return values.find((one) => isLike(plain(one), plain(value)))
}

/** Compares with a pattern in which `*` stands for any characters. Takes linear time. */
function isLike(text: string, pattern: string): boolean {
  const [first = '', ...others] = pattern.split('*')
  const last = others.pop()
  if (last === undefined) return text === pattern
  if (!text.startsWith(first) || !text.endsWith(last) || text.length < first.length + last.length) return false
  const end = text.length - last.length
  let at = first.length
  for (const part of others) {
    const found = text.indexOf(part, at)
    if (found < 0 || found + part.length > end) return false
    at = found + part.length
  }
  return true
}

/** An unreadable register grants nothing. */
function readGrant(id: string, { data }: { readonly data?: NewGrant }, written: Origin): Grant | undefined {
  const isSound = data && roles.includes(data.role) && typeof data.claim === 'string' && typeof data.value === 'string'
  return isSound ? { ...data, id, ...written } : undefined
}
