import type {
  experimental,
  ServerCredentials,
  ServerUnaryCall,
  ServerWritableStream,
  ServiceDefinition,
  sendUnaryData,
} from '@grpc/grpc-js'
import type { Logger } from 'pino'
import { flagdMessageBytesMax, flagdStreamsMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { secretPattern } from '../../catalog/access/api-keys.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { Config } from '../../config/config.ts'
import { readSecret } from '../../http/access/guard.ts'
import { findImpliedName } from '../../http/access/scope.ts'
import { unsupported } from '../../http/compat/omitted-flags.ts'
import type { TlsFiles } from '../../http/transport/limits.ts'
import { createTlsIdentity, type Pem } from '../../http/transport/tls-identity.ts'
import type { App } from '../../http/types.ts'
import { DefinitionFeeds, type Definitions } from './definition-feeds.ts'

/** The service from which providers of flagd receive definitions. */
const service = {
  SyncRequest: { fields: { providerId: { type: 'string', id: 1 }, selector: { type: 'string', id: 2 } } },
  Definitions: { fields: { flagConfiguration: { type: 'string', id: 1 } } },
  /** Attributes for all contexts, of which this server has none. */
  Attributes: { fields: {} },
  Metadata: { fields: { metadata: { type: 'Attributes', id: 2 } } },
  FlagSyncService: {
    methods: {
      SyncFlags: { requestType: 'SyncRequest', responseType: 'Definitions', responseStream: true },
      FetchAllFlags: { requestType: 'SyncRequest', responseType: 'Definitions' },
      // The provider for Java cancels its stream without this method, and the one for Python fails without the field.
      GetMetadata: { requestType: 'Metadata', responseType: 'Metadata' },
    },
  },
}
const packageName = 'flagd.sync.v1'

interface SyncRequest {
  readonly selector: string
}

/** Codes of gRPC for the statuses of HTTP. */
const codes: ReadonlyMap<number, number> = new Map([
  [400, 3],
  [401, 16],
  [403, 7],
  [404, 5],
  [429, 8],
  [503, 14],
])
const notFound = 5
const exhausted = 8
const unimplemented = 12
const internal = 13

const keyAdvice =
  'Send an API key as "authorization" metadata. In Node.js and Python, set the selector to the key instead.'
const rpcAdvice = "Flags does not support flagd's RPC mode. Set FLAGD_RESOLVER=in-process, or use an OFREP provider."
/** Providers in RPC mode start by opening the event stream of one of these services. */
const rpcServices = ['flagd.evaluation.v1.Service', 'flagd.evaluation.v2.Service']

class SyncError extends Error {
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

interface SyncDeps {
  readonly catalog: Pick<Catalog, 'keys' | 'onChange'>
  readonly logger: Logger
}

export interface FlagdSync {
  readonly port: number
  stop(): void
}

type Stream = ServerWritableStream<SyncRequest, Buffer>
type Call = Pick<Stream, 'getPeer' | 'metadata' | 'request'>

/** Sends the response of `GET /export?format=flagd`, so keys, roles and limits apply as for HTTP. */
class FlagdDefinitions {
  readonly #app: App
  readonly #keys: Catalog['keys']
  readonly #logger: Logger
  readonly feeds = new DefinitionFeeds()
  /** The last reported size by selector. */
  readonly #reportedBytes = new Map<string, number>()

  constructor(app: App, { catalog, logger }: SyncDeps) {
    this.#keys = catalog.keys
    this.#app = app
    this.#logger = logger
  }

  /** Returns the definitions, or undefined if the provider has the version `known`. Throws SyncError. */
  async read(call: Call, known = ''): Promise<Definitions | undefined> {
    const selector = extractSelector(call)
    const [namespace, environment] = selector.split('|')
    const scope = { ...(namespace && { namespace }), ...(environment && { environment }) }
    const headers = readHeaders(call)
    const response = await this.#app.inject({
      url: `/export?${new URLSearchParams({ format: 'flagd', ...scope })}`,
      headers: { ...headers, 'if-none-match': known },
      remoteAddress: readPeerAddress(call),
    })
    if (response.statusCode === 304) return undefined
    const { rawPayload: json } = response
    if (response.statusCode !== 200) {
      const lacksKey = response.statusCode === 401 && readSecret({ headers }) === undefined
      throw new SyncError(codes.get(response.statusCode) ?? internal, lacksKey ? keyAdvice : response.json().detail)
    }
    // Compares bytes, because parsing all flags would take long.
    const hasNoFlags = json.subarray(-noFlags.length).equals(noFlags)
    const isEmpty = hasNoFlags && !String(response.headers['flags-warning']).includes(unsupported)
    const start = Buffer.from(`{"metadata":${JSON.stringify({ flagSetId: selector })}`)
    const isOther = environment && !json.subarray(0, start.length).equals(start)
    // An empty definition would remove all flags from the provider.
    if (selector && (isEmpty || isOther))
      throw new SyncError(notFound, `No flags for the selector "${selector}". Use flagSetId=NAMESPACE|ENVIRONMENT.`)
    this.#checkSize(selector, json.length)
    const etag = String(response.headers.etag)
    const hidesKey = findSelectorKey(call) !== undefined
    return {
      name: `${etag} ${headers['user-agent']} ${hidesKey}`,
      etag,
      bytes: encodeDefinitions(hidesKey ? withScope(json) : json),
    }
  }

  /** Providers that reject a message serve the defaults of the program, and only retry. */
  #checkSize(selector: string, bytes: number): void {
    if (bytes <= flagdMessageBytesMax || bytes === this.#reportedBytes.get(selector)) return
    this.#reportedBytes.set(selector, bytes)
    this.#logger.warn(
      { selector, bytes, bytesMax: flagdMessageBytesMax },
      'flags exceed the message limit of flagd providers',
    )
  }

  /** Sends the definitions when the stream opens, and after each change until it closes. */
  follow(call: Stream): void {
    const fail = (error: unknown) => void call.emit('error', error)
    if (this.feeds.count >= flagdStreamsMax) {
      fail(new SyncError(exhausted, 'This node serves the maximum number of streams.'))
      return
    }
    const selector = extractSelector(call)
    const [namespace = '', environment = ''] = selector.split('|')
    const key = this.#keys.authenticate(readSecret({ headers: readHeaders(call) }) ?? '', nodeTime.wallMs())
    const scope = {
      namespace: namespace || findImpliedName(key?.namespaces),
      environment: environment || findImpliedName(key?.environments),
    }
    const forget = this.#app.clients.addProvider({ address: readPeerAddress(call), ...scope })
    // The feed outlives the stream that has created it.
    const peer = call.getPeer()
    const { metadata, request } = call
    const read = (known: string) => this.read({ getPeer: () => peer, metadata, request }, known)
    const write = (bytes: Buffer, onSent: () => void) => void call.write(bytes, onSent)
    const leave = this.feeds.add(JSON.stringify([readSelector(call), readHeaders(call)]), read, { write, fail })
    const ends = ['close', 'cancelled', 'error']
    const end = () => {
      for (const event of ends) call.off(event, end)
      leave()
      forget()
    }
    for (const event of ends) call.on(event, end)
  }
}

const noFlags = Buffer.from('"flags":{}}')

/** Unless the flags have a `scope`, the Node.js provider adds its selector to each result's metadata, which hooks log. */
function withScope(json: Buffer): Buffer {
  const start = '{"metadata":{'
  return Buffer.concat([Buffer.from(`${start}"scope":"flags-mesh",`), json.subarray(start.length)])
}

/** Encodes the message `Definitions` for all streams: the tag of its text, the length as a varint, and the text. */
function encodeDefinitions(json: Buffer): Buffer {
  const head = [0x0a]
  let length = json.length
  for (; length > 0x7f; length >>>= 7) head.push((length & 0x7f) | 0x80)
  return Buffer.concat([Buffer.from([...head, length]), json])
}

/** Returns the metadata that determines the response. */
function readHeaders(call: Call): Readonly<Record<string, string>> {
  const all = ['authorization', 'user-agent', 'x-api-key'].map((name) => [
    name,
    String(call.metadata.get(name)[0] ?? ''),
  ])
  return Object.fromEntries([['x-api-key', findSelectorKey(call) ?? ''], ...all].filter(([, value]) => value !== ''))
}

/** Returns `NAMESPACE|ENVIRONMENT`, or '' for the default. */
function extractSelector(call: Call): string {
  return findSelectorKey(call) === undefined ? readSelector(call) : ''
}

/** The Node.js provider has no option for credentials, so its selector can be an API key, which implies the scope. */
function findSelectorKey(call: Call): string | undefined {
  return secretPattern.exec(readSelector(call))?.[0]
}

function readSelector({ metadata, request }: Call): string {
  return (String(metadata.get('flagd-selector')[0] ?? '') || request.selector).replace(/^flagSetId=/, '')
}

function readPeerAddress(call: Pick<Stream, 'getPeer'>): string {
  const peer = call.getPeer()
  return peer.slice(0, peer.lastIndexOf(':'))
}

/** Returns credentials that follow the files of the certificate. */
function secureCredentials(files: TlsFiles, logger: Logger, grpc: typeof experimental): ServerCredentials {
  const identity = createTlsIdentity(files, logger)
  const unfollow = new Map<experimental.IdentityCertificateUpdateListener, () => void>()
  const provider: experimental.CertificateProvider = {
    addCaCertificateListener() {},
    removeCaCertificateListener() {},
    addIdentityCertificateListener(listener) {
      const update = ({ cert, key }: Pem) => listener({ certificate: cert, privateKey: key })
      const first = identity.read()
      // The server ignores updates during this call.
      queueMicrotask(() => update(first))
      unfollow.set(listener, identity.follow(update))
    },
    removeIdentityCertificateListener(listener) {
      unfollow.get(listener)?.()
    },
  }
  return grpc.createCertificateProviderServerCredentials(provider, null, false)
}

/** Serves `flagd.sync.v1` over gRPC. */
export async function startFlagdSync(
  app: App,
  { host, port, tls }: Pick<Config, 'host'> & { readonly port: number; readonly tls: TlsFiles | undefined },
  { catalog, logger }: SyncDeps,
): Promise<FlagdSync> {
  const { experimental, Server, ServerCredentials } = await import('@grpc/grpc-js')
  const { fromJSON } = await import('@grpc/proto-loader')
  const nested = packageName.split('.').reduceRight<object>((inner, name) => ({ [name]: { nested: inner } }), service)
  const definition = fromJSON({ nested } as Parameters<typeof fromJSON>[0], { defaults: true })
  const definitions = new FlagdDefinitions(app, { catalog, logger })
  const server = new Server()
  const methods = definition[`${packageName}.FlagSyncService`] as ServiceDefinition
  for (const name of ['SyncFlags', 'FetchAllFlags'])
    Object.assign(methods[name] as object, { responseSerialize: (bytes: Buffer) => bytes })
  server.addService(methods, {
    SyncFlags: (call: Stream) => definitions.follow(call),
    FetchAllFlags(call: ServerUnaryCall<SyncRequest, Buffer>, reply: sendUnaryData<Buffer>) {
      definitions.read(call).then((found) => reply(null, found?.bytes), reply)
    },
    GetMetadata(_call: unknown, reply: sendUnaryData<object>) {
      reply(null, { metadata: {} })
    },
  })
  const rejectRpc = (call: Stream) => void call.emit('error', new SyncError(unimplemented, rpcAdvice))
  for (const name of rpcServices)
    server.register(
      `/${name}/EventStream`,
      rejectRpc,
      (bytes: Buffer) => bytes,
      () => ({ selector: '' }),
      'serverStream',
    )
  const credentials = tls ? secureCredentials(tls, logger, experimental) : ServerCredentials.createInsecure()
  const address = host.includes(':') ? `[${host}]` : host
  const bound = await new Promise<number>((resolve, reject) => {
    server.bindAsync(`${address}:${port}`, credentials, (error, actual) => (error ? reject(error) : resolve(actual)))
  })
  logger.info({ port: bound }, 'serving providers of flagd')
  // A revoked key ends its streams.
  const unsubscribe = [catalog.onChange(definitions.feeds.notify), catalog.keys.onChange(definitions.feeds.notify)]
  return {
    port: bound,
    stop() {
      for (const end of unsubscribe) end()
      server.forceShutdown()
    },
  }
}
