/** The part of npm `swim` 0.6.0 that we use. It has no types of its own. */
declare module 'swim' {
  import type { Socket } from 'node:dgram'
  import type { EventEmitter } from 'node:events'

  /** 0 alive, 1 suspect, 2 faulty. */
  export type SwimState = 0 | 1 | 2

  interface SwimMeta {
    readonly id: string
    readonly url: string
    readonly left: boolean
    /** Null if a node of version 0.1.0 sent the update. */
    readonly name: string | null
  }

  export interface SwimUpdate {
    readonly host: string
    readonly state: SwimState
    readonly incarnation: number
    readonly meta: SwimMeta
  }

  export interface SwimMember extends SwimUpdate {
    incarnation: number
    meta: SwimUpdate['meta']
    data(): SwimUpdate
  }

  interface SwimOptions {
    readonly local: { readonly host: string; readonly meta: SwimUpdate['meta']; readonly incarnation: number }
    readonly preferCurrentMeta: boolean
    readonly codec: 'json' | 'msgpack'
  }

  interface SwimMessage {
    readonly type: number
    readonly data: unknown
  }

  interface SwimNet extends EventEmitter {
    udpSocket: Socket
    listen(callback: () => void): void
    close(): void
    /** Sends a message with as much news as fits. */
    sendMessage(message: SwimMessage, host: string): void
    sendMessages(messages: readonly SwimMessage[], host: string): void
  }

  interface SwimFailureDetector {
    /** Milliseconds for a direct answer. Read at the start of each probe. */
    pingTimeout: number
    /** Milliseconds for an indirect answer. Read when a direct probe has failed. */
    pingReqTimeout: number
    /** Starts the timer of the probes. */
    tick(): void
    pingMember(member: SwimMember): void
  }

  interface SwimMembership {
    readonly local: SwimMember & { host: string }
    readonly hostToFaulty: Record<string, SwimMember>
    /** Sends the complete member list to these hosts and requests theirs. */
    sync(hosts: readonly string[]): void
    get(host: string): SwimMember | undefined
    /** Returns the next member to probe. Each round visits all in a random order. */
    next(): SwimMember | undefined
    size(hasLocal: boolean): number
    /** Called after a failed probe, if it is set before `bootstrap`. */
    suspectListener: (member: SwimMember) => void
  }

  export default class Swim extends EventEmitter {
    constructor(options: SwimOptions)
    readonly net: SwimNet
    readonly disseminator: { start(): void }
    readonly failureDetector: SwimFailureDetector
    readonly membership: SwimMembership
    bootstrap(hosts: readonly string[], callback: () => void): void
    leave(): void
  }
}
