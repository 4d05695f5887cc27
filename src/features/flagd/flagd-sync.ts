import { hash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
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
import type { Catalog } from '../../catalog/ports.ts'
import type { Config } from '../../config/config.ts'
import { unsupported } from '../../http/compat/omitted-flags.ts'
import type { TlsFiles } from '../../http/transport/limits.ts'
import { createTlsIdentity, type Pem } from '../../http/transport/tls-identity.ts'
import type { App } from '../../http/types.ts'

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

interface Definitions {
  readonly flagConfiguration: string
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
const [notFound, exhausted, internal] = [5, 8, 13]

/** Changes that arrive within this time are sent together, because each message contains all flags. */
const combinedMs = 20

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

type Stream = ServerWritableStream<SyncRequest, Definitions>

/** Sends the response of `GET /export?format=flagd`, so keys, roles and limits apply as for HTTP. */
class FlagdDefinitions {
  readonly #app: App
  readonly #logger: Logger
  readonly #readers = new Set<() => void>()
  /** The last reported size by selector. */
  readonly #reportedBytes = new Map<string, number>()

  constructor(app: App, logger: Logger) {
    this.#app = app
    this.#logger = logger
  }

  /** Returns the definitions, or undefined if the provider has the version `known`. Throws SyncError. */
  async read(call: Pick<Stream, 'getPeer' | 'metadata' | 'request'>, known = '') {
    const text = (name: string) => String(call.metadata.get(name)[0] ?? '')
    const selector = selectorOf(call)
    const [namespace, environment] = selector.split('|')
    const scope = { ...(namespace && { namespace }), ...(environment && { environment }) }
    const sent = ['authorization', 'user-agent', 'x-api-key'].filter((name) => text(name) !== '')
    const response = await this.#app.inject({
      url: `/export?${new URLSearchParams({ format: 'flagd', ...scope })}`,
      headers: { ...Object.fromEntries(sent.map((name) => [name, text(name)])), 'if-none-match': known },
      remoteAddress: addressOf(call),
    })
    if (response.statusCode === 304) return undefined
    const { payload } = response
    if (response.statusCode !== 200)
      throw new SyncError(codes.get(response.statusCode) ?? internal, response.json().detail)
    // Compares texts, because each stream would otherwise parse all flags.
    const isEmpty = payload.endsWith('"flags":{}}') && !String(response.headers['flags-warning']).includes(unsupported)
    const isOther = environment && !payload.startsWith(`{"metadata":${JSON.stringify({ flagSetId: selector })}`)
    // An empty definition would remove all flags from the provider.
    if (selector && (isEmpty || isOther))
      throw new SyncError(notFound, `No flags for the selector "${selector}". Use flagSetId=NAMESPACE|ENVIRONMENT.`)
    this.#checkSize(selector, Buffer.byteLength(payload))
    return { flagConfiguration: payload, etag: String(response.headers.etag) }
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
  async follow(call: Stream): Promise<void> {
    if (this.#readers.size >= flagdStreamsMax)
      throw new SyncError(exhausted, 'This node serves the maximum number of streams.')
    let isDue = true
    let wake = () => {}
    const notify = () => {
      isDue = true
      wake()
    }
    const waitForNews = () =>
      new Promise<void>((resolve) => {
        wake = resolve
        if (isDue) resolve()
      })
    this.#readers.add(notify)
    const [namespace = '', environment = ''] = selectorOf(call).split('|')
    const scope = { namespace: namespace || 'default', environment: environment || 'default' }
    const remove = this.#app.clients.addProvider({ address: addressOf(call), ...scope })
    for (const event of ['drain', 'close', 'cancelled']) call.on(event, notify)
    try {
      let sent = ''
      for (let known = ''; !call.cancelled && !call.destroyed; await waitForNews()) {
        if (known !== '') await delay(combinedMs)
        isDue = false
        // A slow reader receives the newest definitions after it has read the previous ones.
        const definitions = call.writableNeedDrain ? undefined : await this.read(call, known)
        if (!definitions) continue
        known = definitions.etag
        const { flagConfiguration } = definitions
        // The entity tag also changes with settings of other environments.
        const digest = hash('sha256', flagConfiguration)
        if (digest !== sent) call.write({ flagConfiguration })
        sent = digest
      }
    } finally {
      this.#readers.delete(notify)
      remove()
    }
  }

  readonly notify = (): void => {
    for (const notify of this.#readers) notify()
  }
}

/** Returns `NAMESPACE|ENVIRONMENT`, or '' for the default. */
function selectorOf({ metadata, request }: Pick<Stream, 'metadata' | 'request'>): string {
  return (String(metadata.get('flagd-selector')[0] ?? '') || request.selector).replace(/^flagSetId=/, '')
}

function addressOf(call: Pick<Stream, 'getPeer'>): string {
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
  const definitions = new FlagdDefinitions(app, logger)
  const server = new Server()
  server.addService(definition[`${packageName}.FlagSyncService`] as ServiceDefinition, {
    SyncFlags(call: Stream) {
      definitions.follow(call).then(
        () => call.end(),
        (error) => call.emit('error', error),
      )
    },
    FetchAllFlags(call: ServerUnaryCall<SyncRequest, Definitions>, reply: sendUnaryData<Definitions>) {
      definitions.read(call).then((found) => reply(null, found), reply)
    },
    GetMetadata(_call: unknown, reply: sendUnaryData<object>) {
      reply(null, { metadata: {} })
    },
  })
  const credentials = tls ? secureCredentials(tls, logger, experimental) : ServerCredentials.createInsecure()
  const address = host.includes(':') ? `[${host}]` : host
  const bound = await new Promise<number>((resolve, reject) => {
    server.bindAsync(`${address}:${port}`, credentials, (error, actual) => (error ? reject(error) : resolve(actual)))
  })
  logger.info({ port: bound }, 'serving providers of flagd')
  // A revoked key ends its streams.
  const unsubscribe = [catalog.onChange(definitions.notify), catalog.keys.onChange(definitions.notify)]
  return {
    port: bound,
    stop() {
      for (const end of unsubscribe) end()
      server.forceShutdown()
    },
  }
}
