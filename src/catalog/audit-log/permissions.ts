import { type Confinement, coverScope, focusScopes, includesAll } from '../../base/confinement.ts'
import { FlagsError, type InputIssue } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { OtherFlags } from '../../evaluation/model/dependents.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { LogEntry } from './log-entry.ts'

interface FlagLike {
  readonly namespace?: string
  readonly environments?: Readonly<Record<string, unknown>>
}

const hiddenActor = { id: '', name: '', from: '' }

/** Levels of access to flag data. Each level includes those before it. */
const levels = [
  /** No flag data: node health and the OpenAPI document. */
  'nothing',
  /** Which flags changed, and when. Stream tokens get no more, because URLs end up in logs and browser histories. */
  'changes',
  /** Values of flags for one context. */
  'values',
  /** Rules, for local evaluation. Browser keys are public, so they stop here and only get hashed user IDs. */
  'rules',
  /** Flags, segments and history, with user ids. */
  'definitions',
] as const
export type Level = (typeof levels)[number]

/** An API key, or the stream token of one. */
export interface KeyHolder extends Confinement {
  readonly role: string
  readonly browser?: boolean
  readonly byToken?: true
  /** Set if the environments differ by namespace. `environments` then has only those that all namespaces share. */
  readonly scopes?: readonly Confinement[] | undefined
}

/** Returns the highest level of a key. Its role and its restrictions limit it further. */
function highestLevel({ browser, byToken }: KeyHolder): Level {
  if (byToken) return 'changes'
  return browser ? 'rules' : 'definitions'
}

export function sees(holder: KeyHolder, level: Level): boolean {
  // Server keys see all levels. Every evaluation checks this.
  if (!holder.browser && !holder.byToken) return true
  return levels.indexOf(level) <= levels.indexOf(highestLevel(holder))
}

/**
 * What a caller may see and change. All access decisions are made here: any response that contains flags, segments,
 * keys, webhooks or audit log entries is filtered through `request.permissions`.
 */
export class Permissions {
  /** The namespaces that the key sees; undefined for all. */
  readonly namespaces: readonly string[] | undefined
  /** The environments that the key sees; undefined for all. */
  readonly environments: readonly string[] | undefined
  /** Rulesets contain user ids, not their hashes. */
  readonly userIds: boolean
  /** Whether to show a flag's last author, who may have changed an environment that the key cannot see. */
  readonly authors: boolean
  /** True if the key can read the URLs of webhooks, which are often credentials. */
  readonly hookUrls: boolean
  readonly #holder: KeyHolder
  readonly #byNamespace = new Map<string, Permissions>()

  constructor(holder: KeyHolder) {
    this.#holder = holder
    this.namespaces = holder.namespaces
    this.environments = holder.environments
    this.userIds = sees(holder, 'definitions')
    this.authors = !holder.environments
    this.hookUrls = holder.role === 'admin' && !holder.namespaces && !holder.environments
  }

  /** Returns the permissions in one namespace, where grants can allow more than they do everywhere. */
  within(namespace: string | undefined): Permissions {
    const { scopes, ...holder } = this.#holder
    if (!scopes || !namespace || !includesAll(this.namespaces, [namespace])) return this
    return this.#byNamespace.getOrInsertComputed(
      namespace,
      () => new Permissions({ ...holder, ...focusScopes(scopes, namespace) }),
    )
  }

  seesScope({ namespace, environment }: Record<'namespace' | 'environment', string>): boolean {
    return includesAll(this.namespaces, [namespace]) && this.within(namespace).seesEnvironment(environment)
  }

  sees(level: Level): boolean {
    return sees(this.#holder, level)
  }

  /** Returns the namespaces of a request with an optional namespace; undefined for all. */
  namespacesAsked(named: string | undefined): readonly string[] | undefined {
    return named === undefined ? this.namespaces : [named]
  }

  /**
   * Returns the environment whose results a request reads. Flags without settings for an environment behave as in
   * `default`, but a key for that environment cannot see the results of `default`.
   */
  measured(asked: string, inForce: string): string {
    return this.seesEnvironment(inForce) ? inForce : asked
  }

  /** Throws FORBIDDEN if the key does not see one of these environments. */
  checkEnvironments(names: readonly string[]): void {
    const outside = names.find((name) => !this.seesEnvironment(name))
    if (outside === undefined) return
    const message = `The key is restricted to the environment ${this.environments?.join(', ')}, but the request is for ${outside}.`
    throw new FlagsError('FORBIDDEN', message)
  }

  /**
   * Removes the settings of hidden environments and the author from a flag. The top level stays, because every
   * environment inherits it.
   */
  flag<T extends object>(flag: T): T {
    const permissions = this.within((flag as FlagLike).namespace)
    if (!permissions.environments) return flag
    const shown = this.authored(flag)
    // API keys in the audit log have a list of environments.
    const { environments } = shown as { readonly environments?: unknown }
    if (!isObject(environments)) return shown
    const own = Object.entries(environments).filter(([name]) => permissions.seesEnvironment(name))
    return { ...shown, environments: Object.fromEntries(own) } as unknown as T
  }

  /** Returns a segment, an API key or a policy, without names for keys that see no authors. */
  authored<T extends object>(stored: T): T {
    if (this.within((stored as FlagLike).namespace).authors) return stored
    const { updatedBy: _, ...shown } = stored as T & { readonly updatedBy?: string }
    // Responses require this property.
    return ('createdBy' in shown ? { ...shown, createdBy: '' } : shown) as unknown as T
  }

  /** Returns the other flags as warnings may name them. */
  others(others: OtherFlags): OtherFlags {
    if (!this.environments) return others
    const seen = [...others.environments].filter(([name]) => this.seesEnvironment(name))
    const flag = (key: string) => {
      const found = others.flag(key)
      return found && this.flag(found)
    }
    return { flag, environments: new Map(seen) }
  }

  /** Returns an entry of the audit log, without names for keys that see no authors. */
  entry(entry: LogEntry): LogEntry {
    const permissions = this.within(entry.namespace)
    if (permissions.authors) return entry
    const { approval } = entry
    const isByPeople = approval && 'by' in approval
    const stops = entry.stops?.filter(({ environment }) => permissions.seesEnvironment(environment))
    const reason = entry.reason === undefined ? {} : { reason: permissions.#withSeenEnvironments(entry.reason) }
    return { ...entry, ...reason, stops, actor: hiddenActor, ...(isByPeople && { approval: { ...approval, by: [] } }) }
  }

  /** The reason of an alert lists the environments that it has left unchanged. */
  #withSeenEnvironments(reason: string): string {
    return reason.replace(/(?<=^Alert.* \(unchanged in )[^;]*(?=;|\)$)/s, (list) => {
      const seen = list.split(', ').filter((name) => this.seesEnvironment(name))
      return seen.join(', ') || 'other environments'
    })
  }

  /** Returns whether the key sees the subject of a fault or warning, such as `environments.qa.rules[0]`. */
  seesPath(path: string): boolean {
    const found = /(?:^|[.\]])environments(?:\.|\[")/.exec(path)
    if (!found) return true
    const rest = path.slice(found.index + found[0].length)
    const [name = ''] = rest.split(found[0].endsWith('"') ? '"' : /[.[]/, 1)
    return this.seesEnvironment(name)
  }

  /**
   * A change to shared settings can break a hidden environment. If those are the only faults, throws FORBIDDEN rather
   * than reveal them.
   */
  checkIssues(namespace: string, issues: readonly InputIssue[]): void {
    if (issues.length > 0 && !issues.some(({ path }) => this.seesPath(path))) this.checkWrite(namespace, ['definition'])
  }

  /**
   * Returns whether the key sees an entry of the audit log: changes of its environments, and of shared properties.
   * `definition` returns the definition of an API key, whose restrictions decide.
   */
  seesEntry({ namespace, kind, explains, ...entry }: LogEntry, definition: () => unknown): boolean {
    if (kind !== 'flag' && kind !== 'segment') {
      if (!this.isRestricted) return true
      // A grant for some namespaces lists only their entries, and keys and grants belong to none.
      const scopes = this.#holder.scopes?.filter(({ namespaces }) => includesAll(namespaces, [namespace]))
      return coverScope(scopes ?? [this.#holder], (definition() ?? {}) as Confinement)
    }
    if (this.namespaces && !this.namespaces.includes(namespace)) return false
    const { registers } = explains ?? entry
    return registers.length === 0 || registers.some((register) => this.within(namespace).seesRegister(register))
  }

  /**
   * Returns whether the key sees a register of a flag or segment. The settings of `default` are the top level, which
   * every environment inherits.
   */
  seesRegister(register: string): boolean {
    const environment = parseEnvironment(register)
    return environment === undefined || environment === defaultEnvironment || this.seesEnvironment(environment)
  }

  /**
   * Restores the stored flag's hidden environments to an edited copy. Throws FORBIDDEN if the edit mentions a hidden
   * environment, even with the same settings, since accepting it would confirm a guess.
   */
  complete<T extends object>(stored: object, changed: T): T {
    const { environments: all = {}, namespace = '' } = stored as FlagLike
    if (this.within(namespace) !== this) return this.within(namespace).complete(stored, changed)
    const { environments: own = {} } = changed as FlagLike
    if (!this.environments || !isObject(own)) return changed
    const named = Object.keys(own).find((name) => !this.seesEnvironment(name))
    if (named !== undefined) this.checkWrite(namespace, [`targeting|${named}`])
    const unseen = Object.entries(all).filter(([name]) => !this.seesEnvironment(name))
    return unseen.length === 0 ? changed : { ...changed, environments: { ...Object.fromEntries(unseen), ...own } }
  }

  /** Returns an earlier version of a flag with the current settings of the hidden environments. */
  earlier<T extends object>(stored: object, version: T): T {
    if (!this.environments) return version
    return this.complete(stored, this.flag(version))
  }

  /**
   * Throws FORBIDDEN if a write changes more than the key can access. `registers` are named as in the log: `switch|qa`
   * and `targeting|qa` belong to an environment, all others are shared. `affected` returns the environments in which
   * the write takes effect, because they can inherit it.
   */
  checkWrite(namespace: string, registers: readonly string[] = [], affected: () => readonly string[] = () => []): void {
    if (this.namespaces && !this.namespaces.includes(namespace)) {
      const message = `The key is restricted to the namespace ${this.namespaces.join(', ')}, but the request is for ${namespace}. Nothing was changed.`
      throw new FlagsError('FORBIDDEN', message)
    }
    this.within(namespace).#checkRegisters(registers, affected)
  }

  #checkRegisters(registers: readonly string[], affected: () => readonly string[]): void {
    if (!this.environments) return
    const own = `The key is restricted to the environment ${this.environments.join(', ')}, but the request would change`
    const outside = registers.find((register) => !this.environments?.includes(parseEnvironment(register) ?? ''))
    if (outside !== undefined) {
      // Do not reveal the environment's name, which may come from the history rather than from the caller.
      const what = parseEnvironment(outside) === undefined ? 'settings of all environments' : 'another environment'
      const message = `${own} ${what}. Nothing was changed.`
      throw new FlagsError('FORBIDDEN', message, {
        apiAdvice: 'Use PATCH with only the properties of your environment.',
      })
    }
    const heir = affected().find((name) => !this.seesEnvironment(name))
    if (heir === undefined) return
    const message = `${own} another environment, which inherits from ${defaultEnvironment}. Nothing was changed. First set the properties of that environment itself, with a key for it.`
    throw new FlagsError('FORBIDDEN', message)
  }

  /** Returns a webhook. Reduces its URL to the host for keys that cannot list webhooks. */
  hook<T extends object>(hook: T): T {
    const { url } = hook as { readonly url?: unknown }
    if (this.hookUrls || typeof url !== 'string') return hook
    return { ...hook, url: URL.canParse(url) ? new URL(url).origin : '' }
  }

  get isRestricted(): boolean {
    return this.namespaces !== undefined || this.environments !== undefined
  }

  /** Returns whether the key sees everything that a key with these restrictions sees. */
  covers({ namespaces, environments }: Confinement): boolean {
    if (this.#holder.scopes) return coverScope(this.#holder.scopes, { namespaces, environments })
    return includesAll(this.namespaces, namespaces) && includesAll(this.environments, environments)
  }

  seesEnvironment(name: string): boolean {
    return this.environments?.includes(name) ?? true
  }
}

/** Returns the environment of a flag's register, by its name in the log. Undefined for shared properties. */
function parseEnvironment(register: string): string | undefined {
  return /^(?:switch|targeting)\|(.+)$/.exec(register)?.[1]
}

/** For open nodes, and for the writes that a node makes by itself. */
export const unrestricted = new Permissions({ role: 'admin' })
