import { describeChanges } from '../../src/authoring/description/describe-changes.ts'
import { FlagsError } from '../../src/base/errors.ts'
import { randomFraction, randomHex, randomInteger, sample } from '../../src/base/random.ts'
import { Permissions } from '../../src/catalog/audit-log/permissions.ts'
import type { CatalogCore } from '../../src/catalog/catalog.ts'
import type { ResourceChange } from '../../src/catalog/model/resource-change.ts'
import type { WriteOptions } from '../../src/catalog/writes/write-options.ts'
import { getEffectiveSettings } from '../../src/evaluation/model/effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from '../../src/evaluation/model/model.ts'
import { ApprovalRequired } from '../../src/features/approvals/write-check.ts'
import { approvalsOf } from '../features/approvals/approvals-of.ts'
import { changeBy, writeAs } from '../support/write-as.ts'
import { finished, SimCatalogs } from './sim-catalogs.ts'
import type { Simulation } from './simulation.ts'

const namespace = 'default'
const environment = 'production'
const people = ['ada', 'bob', 'cyd', 'dee'].map((name) => {
  return { id: `person:${name}`, name, claims: { groups: ['staff'] }, permissions: new Permissions({ role: 'write' }) }
})
const admin = { id: 'admin', name: 'admin', from: '' }
const keys = ['a', 'b']
const on = { variation: 'on' }
const off = { variation: 'off' }
const patches: readonly object[] = [
  { environments: { production: { fallthrough: on } } },
  { environments: { production: { fallthrough: off } } },
  { environments: { production: { enabled: true } } },
  { environments: { production: { enabled: false } } },
  { environments: { production: null } },
  { fallthrough: on, enabled: true },
  { fallthrough: off },
  { environments: { staging: { enabled: true } } },
  { description: 'the new checkout' },
  { variations: { on: 1, off: 0 } },
  { variations: { on: 2, off: 0 } },
]

/** A role in a rule. Each edit has its own, so that it shows which edits are in force. */
const roles = /role-[0-9a-f]{8}/g

/**
 * People edit, propose, approve and decline changes of a protected environment on all nodes, each with the real
 * catalog. Every write that changes what the environment serves must have its approvals: of enough people, none of them
 * the author, who have approved this content. They must also have seen what others changed while the flag was off.
 */
export class ApprovedChanges {
  readonly counters = { free: 0, proposed: 0, applied: 0, unprotected: 0, checked: 0 }
  readonly #simulation: Simulation
  readonly #required: number
  readonly #catalogs: SimCatalogs
  /** The changes of each proposal, by its id. */
  readonly #proposed = new Map<string, readonly ResourceChange[]>()
  /** The people who approved a proposal, by its id. */
  readonly #agreed = new Map<string, Set<string>>()
  /** Roles that approvers have seen, or that were in force at a node before. */
  readonly #seen = new Set<string>()
  /** The keys of flags with the values that the environment has served. */
  readonly #served = new Set<string>()
  /**
   * Requests to new nodes without the protection, or without the flag that uses the segment. They are the only
   * exception.
   */
  readonly #exempt = new Set<string>()
  #failure: unknown

  constructor(simulation: Simulation, required: number) {
    this.#simulation = simulation
    this.#required = required
    this.#catalogs = new SimCatalogs(simulation, {
      onLoaded: (node, catalog) =>
        approvalsOf(catalog, { now: () => node.now(), newId: () => randomHex(simulation.random, 8) }),
    })
    simulation.onEvent((node, event) => {
      const catalog = this.#catalogs.of(node)
      // The catalog still has the definitions that the write replaces.
      if (event.type === 'changed' && event.local) this.#checkWrite(catalog, event.keys)
      catalog.onReplicaEvent(event)
      // An undo, an emergency and concurrent writes can change the environment without a proposal.
      for (const key of event.type === 'changed' ? keys : []) {
        const flag = catalog.flags.get(namespace, key)
        this.#see(rolesIn(flag))
        this.#served.add(`${key} ${servedBy(flag)}`)
      }
    })
  }

  /** Creates the flags and protects the environment. */
  async begin(): Promise<void> {
    const catalog = this.#catalogs.of(this.#simulation.node(0))
    const { flags, segments } = catalog
    const { grants, protections } = approvalsOf(catalog)
    const options = writeAs(admin)
    const settings = { enabled: true, fallthrough: on }
    const made = Promise.all([
      ...keys.map((key) => flags.create(namespace, { key, environments: { production: settings } }, options)),
      segments.create(namespace, { key: 'beta', included: ['u1'] }, options),
      grants.create({ claim: 'groups', value: 'staff', role: 'write' }, options),
    ])
    await finished(this.#simulation, made)
    const rules = [{ if: { segment: 'beta' }, serve: on }]
    await finished(this.#simulation, flags.create(namespace, { key: 'user-of-beta', enabled: true, rules }, options))
    await finished(this.#simulation, protections.set({ namespace, environment, approvals: this.#required }, options))
    this.#simulation.converge()
  }

  /** Lets one person do something at one node. */
  act(): void {
    const { random, running } = this.#simulation
    const [node] = sample(random, running, 1)
    const [person] = sample(random, people, 1)
    if (!node || !person || node.isPaused) return
    const catalog = this.#catalogs.of(node)
    const requestId = randomHex(random, 8)
    const knows =
      approvalsOf(catalog).protections.list().length > 0 && catalog.flags.get(namespace, 'user-of-beta') !== undefined
    if (!knows) this.#exempt.add(requestId)
    const { id, name, permissions } = person
    const request = { ...changeBy({ id, name, from: '' }), permissions, requestId, ack: { ack: 'none' } } as const
    const action = catalog.write(request, (options) =>
      randomFraction(random) < 0.5 ? this.#edit(catalog, options) : this.#decide(catalog, person, options),
    )
    action.catch((error: unknown) => {
      // The clock is wrong, the disk does not respond, or another person was faster.
      if (!(error instanceof FlagsError)) this.#failure ??= error
    })
  }

  /** Throws the first unexpected error. */
  finish(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  async #edit(catalog: CatalogCore, options: WriteOptions): Promise<void> {
    const { random } = this.#simulation
    const [key = ''] = sample(random, keys, 1)
    const role = { attribute: 'role', op: 'eq', values: [`role-${randomHex(random, 4)}`] }
    const forRole = { environments: { production: { rules: [{ if: role, serve: on }] } } }
    const [patch = {}] = randomFraction(random) < 0.2 ? [forRole] : sample(random, patches, 1)
    const kind = randomInteger(random, 10)
    const held = catalog.flags.get(namespace, key)
    const whole = { key, enabled: true, fallthrough: randomFraction(random) < 0.5 ? on : off }
    try {
      if (kind === 0) await catalog.segments.patch(namespace, 'beta', { included: [randomHex(random, 1)] }, options)
      else if (kind === 1) await catalog.flags.remove(namespace, key, options)
      else if (kind === 2 || !held) await catalog.importDocument({ flags: [whole] }, 'merge', namespace, options)
      else if (kind === 3) await catalog.undo({ version: held.version }, options)
      else await catalog.flags.patch(namespace, key, patch, options)
      this.counters[this.#exempt.has(options.requestId ?? '') ? 'unprotected' : 'free']++
    } catch (error) {
      if (!(error instanceof ApprovalRequired)) throw error
      const { id } = await approvalsOf(catalog).proposals.propose(error.changes, error.options)
      this.#proposed.set(id, error.changes)
      this.counters.proposed++
    }
  }

  async #decide(catalog: CatalogCore, person: (typeof people)[number], options: WriteOptions): Promise<void> {
    const { random } = this.#simulation
    const [id] = sample(random, [...this.#proposed.keys()], 1)
    if (id === undefined) return
    const proposal = await approvalsOf(catalog).proposals.get(id)
    const { author } = proposal
    const kind = randomInteger(random, 10)
    if (kind === 0) return approvalsOf(catalog).proposals.withdraw(id, options)
    const agrees = kind > 1
    const known = this.#agreed.get(id) ?? new Set<string>()
    this.#agreed.set(id, known)
    // The author tries it too.
    if (agrees && author.id !== person.id) {
      known.add(person.id)
      for (const { before, after } of approvalsOf(catalog).proposals.shownChanges(proposal))
        this.#see(describeChanges(before, after).flatMap(({ added }) => added.join().match(roles) ?? []))
    }
    const { applied } = await (kind === 2
      ? approvalsOf(catalog).proposals.apply(id, options)
      : approvalsOf(catalog).proposals.decide(id, { agrees }, person, options))
    if (applied !== undefined) this.counters.applied++
  }

  /** Checks a write when it takes effect at its author's node. */
  #checkWrite({ log, flags }: CatalogCore, registerKeys: readonly string[]): void {
    for (const entry of registerKeys.map((key) => log.entry(key))) {
      if ((entry?.kind !== 'flag' && entry?.kind !== 'segment') || entry.actor.id === admin.id) continue
      const { kind, key, after, approval, actor, requestId = '' } = entry
      if (this.#exempt.has(requestId)) continue
      this.counters.checked++
      // A change of a peer can arrive between the check of a write and its effect.
      const before = [flags.get(namespace, key), log.definitionBefore(entry)] as (FlagDefinition | undefined)[]
      if (kind === 'flag' && before.some((one) => isHarmless(one, after as FlagDefinition | null))) continue
      // Authors can undo turning off a flag, which restores what was in force.
      const isUndo = entry.change === 'rolledBack' && approval === undefined
      if (isUndo && this.#served.has(`${key} ${servedBy(after as FlagDefinition | null)}`)) continue
      const { proposal, by } = approval && 'by' in approval ? approval : { proposal: '', by: [] }
      const agreed = this.#agreed.get(proposal)
      const wanted = this.#proposed.get(proposal)?.find((change) => change.kind === kind && change.key === key)
      const isSame = wanted !== undefined && effectOf(kind, wanted.after) === effectOf(kind, after)
      const isSeen = rolesIn(after as FlagDefinition | null).every((role) => this.#seen.has(role))
      const isEnough = new Set(by.map(({ id }) => id)).size >= this.#required
      if (isSame && isSeen && isEnough && by.every(({ id }) => id !== actor.id && agreed?.has(id))) continue
      const what = `${kind} ${key} changed from ${JSON.stringify(before)} to ${JSON.stringify(after)}`
      this.#failure ??= new Error(`${what} with ${JSON.stringify(approval)}.\n${this.#simulation.replay()}`)
    }
  }

  #see(found: readonly string[]): void {
    for (const role of found) this.#seen.add(role)
  }
}

/** Returns the served value of a flag without rules, or undefined if it is off or missing. */
function servedBy(flag: FlagDefinition | null | undefined): unknown {
  if (!flag) return undefined
  const { enabled, targeting } = getEffectiveSettings(flag, environment)
  const { fallthrough } = targeting
  return enabled && fallthrough && 'variation' in fallthrough ? flag.variations[fallthrough.variation] : undefined
}

/** Returns the roles for which the environment serves a flag by a rule. */
function rolesIn(flag: FlagDefinition | null | undefined): readonly string[] {
  if (!flag) return []
  const { enabled, targeting } = getEffectiveSettings(flag, environment)
  return enabled ? (JSON.stringify(targeting.rules ?? []).match(roles) ?? []) : []
}

function effectOf(kind: 'flag' | 'segment', definition: unknown): unknown {
  return kind === 'flag'
    ? servedBy(definition as FlagDefinition | null)
    : (definition as SegmentDefinition | null)?.included?.join()
}

function isHarmless(before: FlagDefinition | undefined, after: FlagDefinition | null): boolean {
  return servedBy(after) === undefined ? after !== null : servedBy(after) === servedBy(before)
}
