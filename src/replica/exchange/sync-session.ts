import { packedBytesMax } from '../../crdt/delta.ts'
import { bucketCount, fingerprintText } from '../../crdt/digest.ts'
import type { Entry } from '../../crdt/entry.ts'
import { bucketBits, type KeyRange, positionBits, type RangeSummary, splitRange } from '../../crdt/key-range.ts'
import { compareRecords } from '../../crdt/merge.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { RegisterMap } from '../../crdt/register-map.ts'
import type { RegisterSnapshot } from '../../crdt/register-snapshot.ts'
import type { WriteFormat } from '../incomplete-writes.ts'
import type { Address } from '../ports.ts'
import type { SyncFrame } from '../wire/wire-fields.ts'
import { fingerprintBytes, listOverheadBytes, type RangeList, summaryBytes, toRangeList } from '../wire/wire-ranges.ts'
import { frameBytesWanted } from './record-frames.ts'

/** Ranges up to this size are listed rather than split further. A list of 32 costs as much as 16 summaries. */
const listedMax = 32

const buckets: readonly KeyRange[] = Array.from({ length: bucketCount }, (_, prefix) => ({ bits: bucketBits, prefix }))

/** Bytes per round on the slowest link, an unknown one, and the fastest, where peers merge while more arrives. */
const roundBytesMin = 8 * 1024
const firstRoundBytes = 32 * 1024
const roundBytesMax = 8 * frameBytesWanted
/** A round should take about a second, so that a dropped link loses little and a slow one stays busy. */
const shortRoundMs = 500
const longRoundMs = 1_500
/** How much of a round's duration we attribute to a busy peer rather than the link. */
const latencyMsMax = 1_000

/** What one side says in a round, apart from its state. */
export type Round = Pick<
  SyncFrame,
  'more' | 'done' | 'onlyLog' | 'remaining' | 'summaries' | 'lists' | 'wants' | 'records'
>

export interface SessionOptions {
  /** Records that this side received earlier. They need not be sent again. */
  readonly waiting?: RegisterMap | undefined
  /** True for registers that a joining peer gets last, because it is ready without them. */
  readonly isLog?: ((key: string) => boolean) | undefined
  /** Returns a record if the older one still wins, in which case the peer needs it. */
  readonly revive?: WriteFormat['revive'] | undefined
}

/**
 * A conversation that makes two maps equal. Both sides take turns with one frame each (or several, if only records
 * remain, see `anti-entropy.ts`) and follow the same rules:
 * - A different summary is answered with the summaries of its parts, or with a list for few registers.
 * - A list is answered with the records that it lacks, and with requests for missing ones.
 * - A request is answered with its records.
 *
 * The session ends when one side has nothing to say to a final frame. The repair of k differences costs O(k + 256)
 * bytes, regardless of the size of the maps (invariant 10).
 *
 * Each side compares and sends the state that it had at the beginning. Later changes can be parts of writes.
 */
export class SyncSession {
  readonly id: number
  readonly peer: Address
  /** Round of the last frame of either side. */
  round = -1
  received = 0
  sent = 0
  /** By the monotonic clock. */
  startedMs = 0
  /** Bytes per round. Adapts to the link. */
  roundBytes = firstRoundBytes
  /** True if the peer has not synchronized since its start. It gets counted registers, such as a log, last. */
  theyJoin = false
  /** Number of records that the peer still has to send before its log. */
  remaining = 0
  /** True if the peer has sent the last frame, so it has merged everything. */
  endedByPeer = false
  #spokeMs: number | null = null
  #latencyMs = latencyMsMax
  readonly #map: RegisterMap
  /** The state of this side at the beginning. */
  readonly state: RegisterSnapshot
  /** What the peer has and this side lacks, by key. */
  readonly #theirs = new Map<string, RegisterRecord>()
  readonly #waiting: RegisterMap | undefined
  readonly #summaries: KeyRange[] = []
  readonly #lists: KeyRange[] = []
  readonly #wants: RangeList[] = []
  readonly #toSend = new Map<string, RegisterRecord>()
  /** Sent after everything else. */
  readonly #logToSend = new Map<string, RegisterRecord>()
  readonly #isLog: (key: string) => boolean
  readonly #revive: WriteFormat['revive']
  /** The records that the peer lacks, if this side sends none. */
  #withheld: RegisterRecord[] | undefined
  #theyHaveMore = false
  #isFilling = false

  constructor(
    map: RegisterMap,
    id: number,
    peer: Address,
    { waiting, isLog = () => false, revive = () => undefined }: SessionOptions = {},
  ) {
    this.#isLog = isLog
    this.#revive = revive
    this.#map = map
    this.state = map.snapshot()
    this.#waiting = waiting
    this.id = id
    this.peer = peer
  }

  /** The missing records that have arrived from the peer so far. */
  get gathered(): readonly RegisterRecord[] {
    return [...this.#theirs.values()]
  }

  /** True while the peer is sending more records. */
  get isFilling(): boolean {
    return this.#isFilling
  }

  /** True if only records remain, which need no response per frame. */
  get hasOnlyRecords(): boolean {
    return this.#toSend.size + this.#logToSend.size > 0 && !this.hasQuestions
  }

  /** True if the peer still has to respond with records. */
  get hasQuestions(): boolean {
    return this.#summaries.length + this.#lists.length + this.#wants.length > 0
  }

  /** Queues the summaries of the whole map, to open a session. */
  summarizeAll(): void {
    this.#summaries.push(...buckets)
  }

  /** From now on, this side only compares, and sends no records. */
  withhold(): void {
    this.#withheld ??= [...this.#toSend.values()]
    this.#toSend.clear()
    this.#logToSend.clear()
  }

  get isWithholding(): boolean {
    return this.#withheld !== undefined
  }

  /** The withheld records of which the peer has no version. Complete at the end of the session. */
  get unknownToPeer(): readonly RegisterRecord[] {
    return (this.#withheld ?? []).filter(({ key }) => !this.#theirs.has(key))
  }

  /** Call it at the beginning of a round of this side. */
  onSpeak(monotonicMs: number): void {
    this.#spokeMs = monotonicMs
  }

  /** Adapts the round size to how quickly the peer answered. */
  onAnswer(monotonicMs: number): void {
    const tookMs = monotonicMs - (this.#spokeMs ?? monotonicMs)
    if (this.#spokeMs === null) return
    this.#spokeMs = null
    // A busy peer adds the same delay whatever the round size.
    this.#latencyMs = Math.min(this.#latencyMs, tookMs)
    const sendingMs = tookMs - this.#latencyMs
    if (sendingMs < shortRoundMs) this.roundBytes = Math.min(roundBytesMax, 2 * this.roundBytes)
    else if (sendingMs > longRoundMs) this.roundBytes = Math.max(roundBytesMin, this.roundBytes / 2)
  }

  /** Processes the peer's round. */
  take(frame: Round): void {
    this.#theyHaveMore = frame.more
    this.#isFilling = frame.more && frame.records.length > 0
    this.received += frame.records.length
    this.remaining = frame.remaining
    for (const record of frame.records) {
      // The waiting copy is compact, and does not keep its frame in memory.
      const waiting = this.#waiting?.getLazy(record.key)
      this.#gather(waiting && compareRecords(waiting, record) === 0 ? waiting : record)
    }
    for (const theirs of frame.summaries) this.#compare(theirs)
    for (const { bits, prefix, fingerprints } of frame.lists) {
      const lacking = new Set(fingerprints)
      for (const entry of this.state.listEntries({ bits, prefix })) {
        if (!lacking.delete(fingerprintText(entry))) this.#send(entry)
      }
      for (const entry of this.#listWaiting({ bits, prefix })) {
        if (lacking.delete(fingerprintText(entry))) this.#gather(entry)
      }
      if (lacking.size > 0) this.#wants.push({ bits, prefix, fingerprints: [...lacking] })
    }
    for (const want of frame.wants) {
      const wanted = new Set(want.fingerprints)
      for (const entry of this.state.listEntries(want)) {
        if (wanted.has(fingerprintText(entry))) this.#send(entry)
      }
    }
  }

  /** Returns the next frame, up to about `bytes`. */
  next(bytes = frameBytesWanted): Round {
    let room = bytes
    const summaries: RangeSummary[] = []
    const lists: RangeList[] = []
    const wants: RangeList[] = []
    const records: RegisterRecord[] = []
    for (; this.#summaries.length > 0 && room > 0; room -= summaryBytes) {
      summaries.push(this.#summarize(this.#summaries.pop() as KeyRange))
    }
    while (this.#lists.length > 0 && room > 0) {
      const range = this.#lists.pop() as KeyRange
      const list = toRangeList(range, this.state.listEntries(range))
      lists.push(list)
      room -= listBytes(list)
    }
    while (this.#wants.length > 0 && room > 0) {
      const want = this.#wants.pop() as RangeList
      wants.push(want)
      room -= listBytes(want)
    }
    const isEmpty = () => records.length + wants.length + lists.length + summaries.length === 0
    for (const queue of [this.#toSend, this.#logToSend]) {
      for (const record of queue.values()) {
        const hasExpired = this.#map.get(record.key) === undefined
        const size = hasExpired ? 0 : packedBytesMax(record)
        if (size > room && !isEmpty()) break
        queue.delete(record.key)
        if (!hasExpired) records.push(record)
        room -= size
      }
      if (queue.size > 0) break
    }
    this.sent += records.length
    const remaining = this.#toSend.size
    const { hasQuestions } = this
    const more = hasQuestions || remaining + this.#logToSend.size > 0
    const onlyLog =
      this.theyJoin && !this.#theyHaveMore && !hasQuestions && remaining === 0 && summaries.length + lists.length === 0
    const done = isEmpty() && !more && !this.#theyHaveMore
    return { more, done, onlyLog, remaining, summaries, lists, wants, records }
  }

  #summarize(range: KeyRange): RangeSummary {
    const nothing = { bits: range.bits, prefix: range.prefix, count: 0, fingerprint: { high: 0, low: 0 } }
    const summary = this.state.summarize(range)
    // For an empty range, the peer would resend records that we have buffered. Report a difference, so that it lists
    // them.
    return summary.count === 0 && this.#listWaiting(range).length > 0 ? { ...nothing, count: 1 } : summary
  }

  #compare(theirs: RangeSummary): void {
    const ours = this.state.summarize(theirs)
    const { high, low } = theirs.fingerprint
    if (ours.count === theirs.count && ours.fingerprint.high === high && ours.fingerprint.low === low) return
    if (theirs.count === 0) for (const entry of this.state.listEntries(theirs)) this.#send(entry)
    else if (theirs.bits === positionBits || (ours.count <= listedMax && this.#listWaiting(theirs).length === 0))
      this.#lists.push(theirs)
    // If the peer lists its records, it does not send those that wait here.
    else this.#summaries.push(...splitRange(theirs))
  }

  #listWaiting(range: KeyRange): Entry[] {
    return this.#waiting?.listEntries(range) ?? []
  }

  /** The peer has this record. */
  #gather(record: RegisterRecord): void {
    if ((this.#theirs.get(record.key)?.stamp ?? '') <= record.stamp) this.#theirs.set(record.key, record)
    for (const queue of [this.#toSend, this.#logToSend]) {
      const queued = queue.get(record.key)
      if (queued && this.#replaces(record, queued)) queue.delete(record.key)
    }
  }

  /** Sends the record, unless the peer has a newer one. */
  #send(entry: Entry): void {
    const queue = this.theyJoin && this.#isLog(entry.key) ? this.#logToSend : this.#toSend
    const theirs = this.#theirs.get(entry.key)
    if (this.#withheld) this.#withheld.push(entry.record)
    else if (!theirs || (theirs.stamp !== entry.stamp && !this.#replaces(theirs, entry))) queue.set(entry.key, entry)
  }

  /** True if the peer does not need the older record. */
  #replaces(newer: RegisterRecord, older: RegisterRecord): boolean {
    return newer.stamp > older.stamp && this.#revive(newer, older, []) === undefined
  }
}

function listBytes(list: RangeList): number {
  return listOverheadBytes + fingerprintBytes * list.fingerprints.length
}
