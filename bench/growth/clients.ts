import { get } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { Client, credentials, Metadata } from '@grpc/grpc-js'
import type { ProbedNode } from './probed-node.ts'

export interface Scope {
  readonly namespace: string
  readonly environment: string
}

/** A client that follows changes. It counts what it receives, and evaluates nothing. */
export interface Follower {
  /** Complete events or messages with flags. */
  messages: number
  bytes: number
  failure?: unknown
  close(): void
}

/** Connects a client with this API key. */
export type Follow = (node: ProbedNode, scope: Scope, key: string) => Follower

function eventStream(path: string, query = ''): Follow {
  return (node, scope, key) => {
    const url = `${node.process.url}${path}?${new URLSearchParams({ ...scope })}${query}`
    const follower: Follower = { messages: 0, bytes: 0, close: () => void request.destroy() }
    const fail = (error: unknown) => Object.assign(follower, { failure: error })
    const request = get(url, { agent: false, headers: { authorization: `Bearer ${key}` } }, (response) => {
      if (response.statusCode !== 200) fail(new Error(`${path} returned ${response.statusCode}`))
      response.on('error', fail).on('data', (chunk: Buffer) => {
        follower.bytes += chunk.length
        if (
          chunk.subarray(-2).toString() === '\n\n' &&
          !/^(?::|retry)[^\n]*\n\n$/.test(chunk.subarray(0, 40).toString())
        )
          follower.messages++
      })
    }).on('error', fail)
    return follower
  }
}

const flagdStream: Follow = (node, { namespace, environment }, key) => {
  // Providers in Go, and flagd itself, receive each list once.
  const options = {
    'grpc.primary_user_agent': 'grpc-go',
    'grpc.use_local_subchannel_pool': 1,
    'grpc.max_receive_message_length': -1,
  }
  const client = new Client(`127.0.0.1:${node.flagdPort}`, credentials.createInsecure(), options)
  const metadata = new Metadata()
  metadata.set('authorization', `Bearer ${key}`)
  metadata.set('flagd-selector', `${namespace}|${environment}`)
  const raw = (bytes: Buffer) => bytes
  const method = '/flagd.sync.v1.FlagSyncService/SyncFlags'
  const call = client.makeServerStreamRequest(method, raw, raw, Buffer.alloc(0), metadata)
  const follower: Follower = { messages: 0, bytes: 0, close: () => [call.cancel(), client.close()] }
  call.on('error', (failure) => Object.assign(follower, { failure }))
  call.on('data', ({ length }: Buffer) => {
    follower.messages++
    follower.bytes += length
  })
  return follower
}

/** The kinds of clients with a stream. */
export const followers = {
  typescript: eventStream('/stream', '&definitions=true'),
  launchdarkly: eventStream('/ld/all'),
  unleash: eventStream('/api/client/streaming'),
  flagd: flagdStream,
}

/** Waits until each client has more messages than before. Throws if one of them fails, or after two minutes. */
export async function received(clients: readonly Follower[], before: readonly number[] = []): Promise<void> {
  for (const endMs = performance.now() + 120_000; performance.now() < endMs; await delay(2)) {
    const { failure } = clients.find((client) => client.failure) ?? {}
    if (failure) throw failure
    if (clients.every(({ messages }, index) => messages > (before[index] ?? 0))) return
  }
  throw new Error('A client has received nothing for two minutes.')
}
