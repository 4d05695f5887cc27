import { parseJson } from '../../base/json/parse-json.ts'
import { proposalCharactersMax, proposalKeptMs } from '../../base/limits.ts'
import { type RegisterChange, stampToWallMs } from '../../base/register.ts'
import { opinionRegisterKey, parseProposalKey, proposalRegisterKey } from '../../base/register-keys.ts'
import { type Compression, openEntry, packEntry } from '../../catalog/audit-log/entry-form.ts'
import type { Actor } from '../../catalog/audit-log/log-entry.ts'
import type { RequestedChange } from '../../catalog/writes/policies.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { Collection } from '../../replica/ports.ts'
import type { Claims } from '../sign-in/grants.ts'

/** The content of a proposal. Its hash is the id, so it cannot change after an approval. */
export interface ProposalData {
  readonly author: Pick<Actor, 'id' | 'name'>
  readonly reason?: string | undefined
  readonly changes: readonly RequestedChange[]
  /** The segments that the changed flags use, each with its version. */
  readonly segments: readonly string[]
  /** The ids of the stops that the author has seen. Missing in proposals of earlier releases. */
  readonly stops?: readonly string[]
  /** Further registers of the write as text, such as the bases of a three-way apply. */
  readonly also?: readonly { readonly key: string; readonly text: string | null }[] | undefined
}

export interface Proposal extends ProposalData {
  /** 32 hex digits of the SHA-256 of the content. */
  readonly id: string
  /** Remote address of the author. */
  readonly from: string
  readonly stamp: string
  /** Characters of the content as JSON. */
  readonly size: number
}

/** One person's review of a proposal. */
export interface Opinion {
  readonly by: Pick<Actor, 'id' | 'name'>
  readonly agrees: boolean
  readonly comment?: string | undefined
  /** The values that the grants of the person matched. An opinion counts while they still give the rights. */
  readonly claims: Claims
  readonly stamp: string
}

export interface ProposalRecordsDeps {
  readonly collection: Pick<Collection, 'get'>
  readonly compression: Compression
  readonly sha256: (text: string) => string
}

/** Milliseconds for which an expired proposal stays stored, so that webhooks are notified even after a restart. */
const expiredKeptMs = 2 * 86_400_000

/** Of UTF-8. */
const bytesPerCharacterMax = 3

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** The registers of proposals and opinions. */
export class ProposalRecords {
  readonly #deps: ProposalRecordsDeps
  readonly #proposals = new Map<string, Proposal>()
  /** By proposal and person. Opinions can arrive before their proposal. */
  readonly #opinions = new Map<string, Map<string, Opinion>>()

  constructor(deps: ProposalRecordsDeps) {
    this.#deps = deps
  }

  /** Newest first. */
  all(nowMs: number): readonly Proposal[] {
    const open = [...this.#proposals.values()].filter(({ stamp }) => !isExpired(stamp, nowMs))
    return open.sort((a, b) => (a.stamp < b.stamp ? 1 : -1))
  }

  get(id: string, nowMs: number): Proposal | undefined {
    const found = this.#proposals.get(id)
    return found && !isExpired(found.stamp, nowMs) ? found : undefined
  }

  /** Returns this proposal's reviews, excluding those of an earlier proposal with the same content. */
  listOpinions({ id, stamp }: Proposal): readonly Opinion[] {
    const all = [...(this.#opinions.get(id)?.values() ?? [])]
    return all.filter((opinion) => opinion.stamp > stamp).sort((a, b) => (a.stamp < b.stamp ? -1 : 1))
  }

  computeId(data: ProposalData): string {
    return this.#deps.sha256(JSON.stringify(data)).slice(0, 32)
  }

  register(data: ProposalData, from: string, nowMs: number): RegisterChange {
    const value = packEntry(nowMs, JSON.stringify({ schema: 1, from, data }), this.#deps.compression)
    return { key: proposalRegisterKey(this.computeId(data)), value }
  }

  opinionRegister({ id }: Proposal, { by, ...data }: Omit<Opinion, 'stamp'>): RegisterChange {
    const value = encoder.encode(JSON.stringify({ schema: 1, by: by.name, data }))
    return { key: opinionRegisterKey(id, by.id), value }
  }

  /** Returns tombstones for a proposal and its opinions. */
  removal(id: string): readonly RegisterChange[] {
    const people = [...(this.#opinions.get(id)?.keys() ?? [])]
    const keys = [proposalRegisterKey(id), ...people.map((person) => opinionRegisterKey(id, person))]
    return keys.map((key) => ({ key, value: null }))
  }

  /** Returns the proposals that expired in the last two days. */
  expired(nowMs: number): readonly Proposal[] {
    const isRecent = ({ stamp }: Proposal) => isExpired(stamp, nowMs) && !isExpired(stamp, nowMs - expiredKeptMs)
    return [...this.#proposals.values()].filter(isRecent)
  }

  /** Returns tombstones for what expired before. */
  outlived(wallMs: number): readonly RegisterChange[] {
    const nowMs = wallMs - expiredKeptMs
    const proposals = [...this.#proposals.values()].filter(({ stamp }) => isExpired(stamp, nowMs))
    const opinions = [...this.#opinions].flatMap(([id, people]) =>
      [...people].flatMap(([person, { stamp }]) => (isExpired(stamp, nowMs) ? [opinionRegisterKey(id, person)] : [])),
    )
    const keys = [...proposals.map(({ id }) => proposalRegisterKey(id)), ...opinions]
    return keys.map((key) => ({ key, value: null }))
  }

  /** Takes changed registers, and ignores those of other resources. */
  onChanged(registerKeys: readonly string[]): void {
    for (const registerKey of registerKeys) {
      const name = parseProposalKey(registerKey)
      if (!name) continue
      const record = this.#deps.collection.get(registerKey)
      if (name.person === undefined) this.#takeProposal(name.proposal, record)
      else this.#takeOpinion(name.proposal, name.person, record)
    }
  }

  #takeProposal(id: string, record: RegisterRecord | undefined): void {
    const proposal = record && this.#readProposal(id, record)
    if (proposal) this.#proposals.set(id, proposal)
    else this.#proposals.delete(id)
  }

  #takeOpinion(id: string, person: string, record: RegisterRecord | undefined): void {
    const people = this.#opinions.get(id) ?? new Map<string, Opinion>()
    const opinion = record && readOpinion(person, record)
    if (opinion) people.set(person, opinion)
    else people.delete(person)
    if (people.size > 0) this.#opinions.set(id, people)
    else this.#opinions.delete(id)
  }

  /** Returns undefined if the content does not have this id. */
  #readProposal(id: string, { value, stamp }: RegisterRecord): Proposal | undefined {
    if (!value) return undefined
    try {
      const text = openEntry(value).text(this.#deps.compression, proposalCharactersMax * bytesPerCharacterMax)
      const { from, data } = parseJson(text) as { from: string; data: ProposalData }
      // Before 0.6.0, proposals did not record their switch-offs, and all were exempt.
      const changes = data.changes.map((change) => ({ turnsOff: [defaultEnvironment], ...change }))
      return this.computeId(data) === id ? { ...data, changes, id, from, stamp, size: text.length } : undefined
    } catch {
      return undefined
    }
  }
}

export function computeExpiryMs(stamp: string): number {
  return stampToWallMs(stamp) + proposalKeptMs
}

function isExpired(stamp: string, nowMs: number): boolean {
  return nowMs >= computeExpiryMs(stamp)
}

/** Returns undefined for an unreadable register, which then counts for nothing. */
function readOpinion(id: string, { value, stamp }: RegisterRecord): Opinion | undefined {
  if (!value) return undefined
  try {
    const { by, data } = parseJson(decoder.decode(value)) as { by: string; data: Omit<Opinion, 'by' | 'stamp'> }
    return typeof data.agrees === 'boolean' ? { ...data, by: { id, name: by }, stamp } : undefined
  } catch {
    return undefined
  }
}
