import type { AddressInfo } from 'node:net'
import { pino } from 'pino'
import { expect, onTestFinished } from 'vitest'
import type { CatalogCore } from '../../src/catalog/catalog.ts'
import { createApp } from '../../src/http/app.ts'
import { type CollectedRoute, collectRoutes } from '../../src/http/openapi/route-collector.ts'
import type { MeshMember, NodeView } from '../../src/http/ports.ts'
import type { AppDeps } from '../../src/http/shared-deps.ts'
import type { HttpSettings } from '../../src/http/transport/limits.ts'
import type { App } from '../../src/http/types.ts'
import { createMemoryCatalog } from '../support/in-memory/catalog.ts'
import { createMemoryFeatures } from '../support/in-memory/features.ts'
import { loneNode } from '../support/in-memory/node-view.ts'
import type { MemoryReplica } from '../support/in-memory/replica.ts'
import { createMemoryUsage, type MemoryUsage } from '../support/in-memory/usage.ts'

// Fastify searches all loaded modules for the name of a plugin without this property. With the modules of many test
// files, this takes half of the time to create an API.
Object.defineProperty(Function.prototype, Symbol.for('fastify.display-name'), { value: 'plugin', writable: true })

/** The complete HTTP API with the real catalog, on a replica without a mesh. */
export interface Testbed {
  readonly app: App
  readonly catalog: CatalogCore
  readonly replica: MemoryReplica
  /** The state of the node. Tests modify it. */
  readonly node: {
    ready: string | null
    storage: string | null
    isolated: boolean
    members: MeshMember[]
    /** Notifies the API of a change that took `tookMs` to arrive. */
    arrived(tookMs: number): void
  }
  readonly usage: MemoryUsage
  /** Bodies that the mesh received. */
  readonly frames: Buffer[]
  /** The parsed log lines. */
  readonly log: Record<string, unknown>[]
  /** All routes of the API with their metadata. */
  readonly routes: readonly CollectedRoute[]
  /** Sends a request. A string or Buffer is sent as it is, any other `body` as JSON. */
  send(method: Method, url: string, body?: unknown, headers?: Record<string, string>): Promise<ReceivedResponse>
}

/** Replaces parts of the node. */
type TestbedDeps = Partial<AppDeps> & { readonly usage?: MemoryUsage }

type Method = 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE' | 'OPTIONS'

export interface ReceivedResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, unknown>>
  readonly text: string
  /** The parsed body if it is JSON. */
  readonly json: unknown
}

/** Idle APIs of a test file, by their settings and whether their port is open. */
const idle = { file: '', apis: new Map<string, Testbed[]>() }

/**
 * Returns the API with an empty catalog. Registering its routes takes 50 ms of processor time, so an API with common
 * settings is used again by the next test of the file. Its caches, meters and limits then continue: tests of these
 * call `createNewTestbed`. Settings count as common if they have at most an admin key, or are a frozen constant.
 */
export function createTestbed(settings: HttpSettings = {}, more?: TestbedDeps): Promise<Testbed> {
  return reuse(settings, more, false)
}

/** The API of a node, listening on loopback. */
export interface ListeningTestbed extends Testbed {
  readonly url: string
}

/** Like `createTestbed`, with an open port. */
export async function startTestbed(settings: HttpSettings = {}, more?: TestbedDeps): Promise<ListeningTestbed> {
  const api = await reuse(settings, more, true)
  const { server } = api.app
  if (!server.listening) await api.app.listen({ host: '127.0.0.1', port: 0 })
  return { ...api, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
}

async function reuse(settings: HttpSettings, more: TestbedDeps | undefined, isOpen: boolean): Promise<Testbed> {
  const isCommon = Object.isFrozen(settings) || Object.keys(settings).every((name) => name === 'adminKey')
  if (more || !isCommon) return createNewTestbed(settings, more)
  const api = (await idleApis(settings, isOpen)).pop() ?? (await createNewTestbed(settings, {}, () => undefined))
  const { server } = api.app
  let hasListened = server.listening
  const note = () => {
    hasListened = true
  }
  server.once('listening', note)
  onTestFinished(async () => {
    server.off('listening', note)
    // The test has closed the API.
    if (hasListened && !server.listening) return
    await clear(api)
    const apis = await idleApis(settings, server.listening)
    apis.push(api)
  })
  return api
}

async function idleApis(settings: HttpSettings, isOpen: boolean): Promise<Testbed[]> {
  const file = expect.getState().testPath ?? ''
  if (idle.file !== file) {
    const old = [...idle.apis.values()].flat()
    idle.file = file
    idle.apis.clear()
    await Promise.all(old.map(({ app }) => app.close()))
  }
  const name = `${isOpen} ${JSON.stringify(settings)}`
  const apis = idle.apis.get(name) ?? []
  idle.apis.set(name, apis)
  return apis
}

/** Removes what a test has written. */
async function clear({ catalog, replica, usage, node, frames, log }: Testbed): Promise<void> {
  usage.evaluations.flush({ monotonicMs: performance.now(), wallMs: Date.now() }, true)
  replica.failWrites(null)
  replica.pretendPeers([])
  catalog.onForgotten(replica.forgetAll())
  Object.assign(node, { ready: null, storage: null, isolated: false, members: [] })
  const counts: Record<string, number> = catalog.policies.counts
  for (const name of Object.keys(counts)) counts[name] = 0
  frames.length = 0
  log.length = 0
}

/** Creates an API for one test, or with `afterAll` for all tests of the file. */
export async function createNewTestbed(
  settings: HttpSettings = {},
  more: TestbedDeps = {},
  whenOver: (close: () => Promise<void>) => void = onTestFinished,
): Promise<Testbed> {
  const { catalog, replica } = createMemoryCatalog()
  const state: Testbed['node'] = { ready: null, storage: null, isolated: false, members: [], arrived: () => undefined }
  const frames: Buffer[] = []
  const log: Record<string, unknown>[] = []
  let routes: readonly CollectedRoute[] = []
  const { usage = createMemoryUsage(), keyUses } = more
  const logger = pino({ level: 'info' }, { write: (line: string) => log.push(JSON.parse(line)) })
  const app = await createApp({
    catalog,
    ...createMemoryFeatures(more.catalog ?? catalog, settings, { usage, logger, keyUses }),
    node: nodeView(state, replica),
    settings,
    logger,
    receiveBulk: (body) => body.length > 0 && body[0] === 0xf1 && frames.push(body) > 0,
    identifyBulkSender: (beginning) => (beginning[0] === 0xf1 ? { address: '127.0.0.1:7947', isMember: true } : null),
    claim: async () => true,
    requestSync: () => undefined,
    readClientPackage: async () => Buffer.from('the client'),
    instrument: async (app) => {
      routes = collectRoutes(app)
    },
    ...more,
  })
  whenOver(() => app.close())
  // The first request for another than the frequent routes adds them all.
  await app.inject('/segments')
  return { app, catalog, replica, usage, node: state, frames, log, routes, send: sender(app) }
}

function nodeView(state: Testbed['node'], replica: MemoryReplica): NodeView {
  return loneNode({
    members: () => state.members,
    conflicts: () => 3,
    tombstones: () => replica.size().tombstones,
    notReady: () => state.ready,
    storageFailure: () => state.storage,
    isolated: () => state.isolated,
    onStale(listener) {
      let { isolated } = state
      Object.defineProperty(state, 'isolated', {
        get: () => isolated,
        set(value: boolean) {
          isolated = value
          if (isolated) listener()
        },
      })
    },
    onPropagated: (listener) => {
      state.arrived = listener
    },
    counters: () => ({ packets_received_total: 7 }),
  })
}

function sender(app: App): Testbed['send'] {
  return async (method, url, body, headers = {}) => {
    const raw = typeof body === 'string' || Buffer.isBuffer(body)
    const response = await app.inject({
      method,
      url,
      headers: body === undefined ? headers : { 'content-type': 'application/json', ...headers },
      payload: body === undefined ? undefined : raw ? body : JSON.stringify(body),
    })
    const plain = response.headers['content-encoding'] === undefined
    const isJson = plain && String(response.headers['content-type'] ?? '').includes('json')
    return {
      status: response.statusCode,
      headers: response.headers,
      text: response.body,
      json: isJson && response.body !== '' ? JSON.parse(response.body) : undefined,
    }
  }
}
