import { setTimeout as delay, setImmediate } from 'node:timers/promises'
import { documentsAtOnceMax, flagdUnsentBytesMax } from '../../base/limits.ts'
import { Semaphore } from '../../http/transport/semaphore.ts'

/** Changes that arrive within this time are sent together, because each message contains all flags. */
const combinedMs = 20
/** Milliseconds for which a slow provider delays the others. */
const unsentMsMax = 1_000

/** An encoded message with all flags of a scope. */
export interface Definitions {
  /** Equal for equal messages. */
  readonly name: string
  readonly etag: string
  readonly bytes: Buffer
}

/** The stream of a provider. */
export interface Provider {
  /** Calls `onSent` when the message has left this process. */
  write(bytes: Buffer, onSent: () => void): void
  fail(error: unknown): void
}

/** Returns the current definitions, or undefined if they have the entity tag `known`. */
export type ReadDefinitions = (known: string) => Promise<Definitions | undefined>

interface Follower extends Provider {
  /** The name of the last message. */
  sent: string
  isWriting: boolean
}

/** The providers that send the same request, and therefore receive the same messages. */
interface Feed {
  readonly read: ReadDefinitions
  readonly followers: Set<Follower>
  definitions: Definitions | undefined
  isDue: boolean
  isRunning: boolean
}

/**
 * Sends definitions to providers on connect and after each change. gRPC copies a message for every stream, so streams
 * take turns, with at most `flagdUnsentBytesMax` in flight.
 */
export class DefinitionFeeds {
  readonly #feeds = new Map<string, Feed>()
  readonly #reads = new Semaphore(documentsAtOnceMax)
  readonly #writes = new Semaphore(flagdUnsentBytesMax)
  /** The number of providers. */
  count = 0

  /** Adds a provider to those with the same `request`. Returns a function that removes it. */
  add(request: string, read: ReadDefinitions, provider: Provider): () => void {
    const created = { read, followers: new Set<Follower>(), definitions: undefined, isDue: false, isRunning: false }
    const feed = this.#feeds.getOrInsert(request, created)
    const follower = { ...provider, sent: '', isWriting: false }
    feed.followers.add(follower)
    this.count++
    void this.#run(feed, 0)
    return () => {
      if (!feed.followers.delete(follower)) return
      this.count--
      if (feed.followers.size === 0) this.#feeds.delete(request)
    }
  }

  /** Call it after each change. */
  readonly notify = (): void => {
    for (const feed of this.#feeds.values()) void this.#run(feed, combinedMs)
  }

  async #run(feed: Feed, waitMs: number): Promise<void> {
    feed.isDue = true
    if (feed.isRunning) return
    feed.isRunning = true
    try {
      for (let ms = waitMs; feed.isDue && feed.followers.size > 0; ms = combinedMs) {
        await delay(ms)
        await this.#round(feed)
      }
    } catch (error) {
      for (const follower of feed.followers) follower.fail(error)
    } finally {
      feed.isRunning = false
    }
  }

  async #round(feed: Feed): Promise<void> {
    // A provider that connects later waits for the next read, which checks its key.
    const followers = await this.#reads.take(async () => {
      feed.isDue = false
      const present = [...feed.followers]
      const read = await feed.read(feed.definitions?.etag ?? '')
      if (read) feed.definitions = this.#shared(read)
      return present
    })
    const { name, bytes } = feed.definitions as Definitions
    for (const follower of followers) {
      // A slow reader receives the newest definitions after it has read the previous ones.
      if (follower.sent === name || follower.isWriting) continue
      const release = await this.#writes.acquire(bytes.length)
      if (feed.followers.has(follower)) this.#write(feed, follower, release)
      else release()
      await setImmediate()
    }
  }

  #write(feed: Feed, follower: Follower, release: () => void): void {
    const { name, bytes } = feed.definitions as Definitions
    const timer = setTimeout(release, unsentMsMax).unref()
    Object.assign(follower, { sent: name, isWriting: true })
    follower.write(bytes, () => {
      clearTimeout(timer)
      release()
      follower.isWriting = false
      if (feed.definitions?.name !== name) void this.#run(feed, 0)
    })
  }

  /** Returns the equal message of another feed if there is one, such as for providers with different keys. */
  #shared(read: Definitions): Definitions {
    return this.#feeds.values().find(({ definitions }) => definitions?.name === read.name)?.definitions ?? read
  }
}
