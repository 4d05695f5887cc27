import { computed, effect, signal } from '@preact/signals'
import type { Confinement } from '../../base/confinement.ts'
import { includesAll, uniteNames } from '../../base/confinement.ts'
import { isProduction } from '../../base/production.ts'
import { type Role, roles } from '../../base/roles.ts'
import type { Flag, Self } from '../api/types.ts'
import { createStoredSignal } from './create-stored-signal.ts'
import { pickInitialEnvironment } from './environment-names.ts'

export { isProduction }

/** The identity of the page's key. Undefined before the first response. */
export const self = signal<Self | undefined>(undefined)

export const namespace = createStoredSignal('flags.namespace', 'default')

/** '' until the first flags are loaded. */
const chosenEnvironment = signal('')
/** The last choice of any tab. */
const lastEnvironment = createStoredSignal('flags.environment', '')

/** Selects the namespace and the environment of the URL, so that a shared link opens the same view. */
export function openLinkedScope(): void {
  const linked = new URLSearchParams(globalThis.location?.search)
  namespace.value = linked.get('namespace') || namespace.peek()
  chosenEnvironment.value = linked.get('env') || chosenEnvironment.peek()
}
openLinkedScope()

/** All flags of the namespace, by key. */
export const flags = signal<ReadonlyMap<string, Flag>>(new Map())

/** The environments that no service uses. Set before the first flags, so that no column moves under the pointer. */
export const unused = signal<readonly string[]>([])

/** The environments that `init` has declared for all namespaces. */
export const declared = signal<readonly string[]>([])

/** True while an application evaluates in `default`, or an environment inherits its switches. */
export const isDefaultNeeded = signal(false)

/** The namespace for settings of an environment. After `init`, they apply to all. */
export const namespaceOfSettings = computed(() => (declared.value.length > 0 ? undefined : namespace.value))

/**
 * The environments of all flags in the namespace that the key can access, and the selected one. Production follows the
 * others. `default` is first, or last if it is unused. After `init`, it is last, and only there while it is needed.
 */
export const environments = computed<readonly string[]>(() => {
  const isInitialized = declared.value.length > 0
  const names = new Set(declared.value)
  if (!isInitialized || isDefaultNeeded.value) names.add('default')
  for (const { environments } of flags.value.values()) for (const name in environments) names.add(name)
  if (chosenEnvironment.value !== '') names.add(chosenEnvironment.value)
  const allowed = self.value && uniteNames(grantsHere('read').map((grant) => grant.environments))
  const seen = [...names].filter((name) => allowed?.includes(name) ?? true)
  const rank = (name: string) =>
    name === 'default' ? (isInitialized || unused.value.includes(name) ? 3 : 0) : isProduction(name) ? 2 : 1
  return (seen.length > 0 ? seen : (allowed ?? [])).toSorted((a, b) => rank(a) - rank(b) || a.localeCompare(b))
})

/** True on pages that answer questions about customers, until the user selects an environment or leaves the page. */
export const prefersProduction = signal(false)

/** The selected environment. Each tab selects one at its start, and changes by others never move it. */
export const environment = computed(() => {
  const chosen = chosenEnvironment.value
  const production = prefersProduction.value && !isProduction(chosen) && environments.value.find(isProduction)
  if (production) return production
  return environments.value.includes(chosen) ? chosen : suggestEnvironment()
})

/** Returns the environment to show unless the user has chosen one. After `init`, that is never `default`. */
function suggestEnvironment(last = ''): string {
  const known = environments.value
  // Starting elsewhere only guards against accidental edits.
  const production = self.value && !hasNamespaceRole('write') && known.find(isProduction)
  if (production) return production
  const real = known.filter((name) => declared.value.includes(name) || (name === last && name !== 'default'))
  return declared.value.length > 0 && real.length > 0
    ? pickInitialEnvironment(real, last)
    : pickInitialEnvironment(known, last, unused.peek())
}

/** False until the first flags are loaded. */
export const isEnvironmentChosen = computed(() => chosenEnvironment.value !== '')

effect(() => {
  if (chosenEnvironment.value === '' && flags.value.size > 0)
    chosenEnvironment.value = suggestEnvironment(lastEnvironment.peek())
})

export function chooseEnvironment(name: string): void {
  chosenEnvironment.value = name
  prefersProduction.value = false
  lastEnvironment.value = name
}

/** Returns the grants with at least this role in the selected namespace. An API key counts as one grant. */
function grantsHere(role: Role): readonly Confinement[] {
  const me = self.value
  const grants = me?.grants?.filter(({ namespaces }) => includesAll(namespaces, [namespace.value])) ?? (me ? [me] : [])
  return grants.filter((grant) => roles.indexOf(grant.role) >= roles.indexOf(role))
}

/** Returns whether the user has this role, or a higher one, anywhere in the selected namespace. */
export function hasNamespaceRole(role: Role): boolean {
  return grantsHere(role).length > 0
}

export function seesAllEnvironments(): boolean {
  return grantsHere('read').some(({ environments }) => !environments)
}

/**
 * Like `hasNamespaceRole`, but writes also need the environment, because another grant may only let the user read it.
 */
export function hasPermission(role: Role, name = environment.value): boolean {
  if (role !== 'write' || !self.value?.grants) return hasNamespaceRole(role)
  return grantsHere(role).some((grant) => includesAll(grant.environments, [name]))
}

/** Returns the most important environments in their usual order, so that all screens show the same ones. */
export function mainEnvironments(count: number): readonly string[] {
  const names = environments.value
  const others = names.filter((name) => name !== 'default').toReversed()
  const kept = [
    ...new Set([
      environment.value,
      ...names.filter(isProduction),
      ...others.filter((name) => declared.value.includes(name)),
      ...others,
      ...names,
    ]),
  ].slice(0, count)
  return names.filter((name) => kept.includes(name))
}
