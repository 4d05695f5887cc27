import type {
  ErrorCode,
  EvaluationContext,
  FlagMetadata,
  FlagValue,
  ResolutionDetails,
  TrackingEventDetails,
} from '@openfeature/core'
import type { Evaluation } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { replaceNonJson } from '../../evaluation/model/values/whole-numbers.ts'
import { FlagsClient } from '../client.ts'
import { FlagsClientError } from '../errors.ts'
import { FlagReader } from '../flag-reader.ts'
import type { ClientOptions } from '../options.ts'
import type { RemoteFlagsClient } from '../remote.ts'

/** What a provider evaluates with. */
export type ProviderClient = FlagsClient | RemoteFlagsClient

/** Messages for errors without details. */
const messages: Readonly<Record<string, string>> = {
  FLAG_NOT_FOUND: 'There is no flag with this key.',
  PROVIDER_NOT_READY: 'The provider has not received the flags from any node yet.',
}

/** Notifications from a provider, which its SDK converts to events. */
export interface Signals {
  ready(): void
  stale(message: string): void
  changed(flagsChanged: string[]): void
}

const staleMessage = 'No node responds, or the node is isolated. Flags keep their last known state.'

/** The value types that OpenFeature requests, named as `typeof` names them. */
export type Kind = 'boolean' | 'string' | 'number' | 'object'

/** A provider's client. It is either created from options, or passed in, in which case the caller closes it. */
export class ClientSource {
  readonly #given: ClientOptions | ProviderClient
  #client: ProviderClient | undefined
  #signals: Signals | undefined
  #isClosed = false
  #stops: (() => void)[] = []

  constructor(given: ClientOptions | ProviderClient) {
    this.#given = given
  }

  /** Resolves once there is a ruleset. Throws FlagsClientError otherwise; `signals` report when the client recovers. */
  async connect(signals: Signals): Promise<void> {
    this.#isClosed = false
    this.#signals = signals
    const client = this.#given instanceof FlagReader ? this.#given : await FlagsClient.connect(this.#given)
    this.#client = client
    if (this.#isClosed) return this.close()
    const { state, error } = client.status
    // After the SDK has reported the result of the initialization.
    setTimeout(() => this.#pass(client, state, signals))
    if (state === 'starting') throw error ?? silence()
  }

  /** Gives a client whose flags a node evaluates the user that OpenFeature knew before the provider, if any. */
  async passUser(context: EvaluationContext): Promise<void> {
    const client = this.#client
    if (!client || !('setContext' in client) || Object.keys(context).length === 0) return
    const carried = carry(context) ?? {}
    if (!sameJson(client.context, carried)) await client.setContext(carried)
  }

  /**
   * Returns undefined if the provider is ready, and rejects if there is no ruleset. The web SDK otherwise considers a
   * provider ready after each change of the context. A client whose flags a node evaluates asks for those of the new
   * user.
   */
  contextChanged(context: EvaluationContext): Promise<void> | undefined {
    if (this.#client && 'setContext' in this.#client) return this.#client.setContext(carry(context) ?? {})
    const { state, error } = this.#client?.status ?? {}
    if (state === 'starting') return Promise.reject(error ?? silence())
    if (state === 'stale') setTimeout(() => this.#signals?.stale(staleMessage))
    return undefined
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const stop of this.#stops.splice(0)) stop()
    if (this.#client !== this.#given) await this.#client?.close()
    // The client keeps the reports that no node accepts.
    else await this.#client.flush().catch(() => undefined)
  }

  /** Returns an evaluation as in OFREP: a missing value is not an error, and the fallback of the caller applies. */
  resolve<Value extends FlagValue>(
    kind: Kind,
    key: string,
    fallback: Value,
    context: EvaluationContext,
  ): ResolutionDetails<Value> {
    const client = this.#client
    if (!client) return failed(fallback, 'PROVIDER_NOT_READY', 'The provider is not initialized.')
    const carried = carry(context)
    if (!carried) return failed(fallback, 'INVALID_CONTEXT', 'The context is circular and cannot be converted to JSON.')
    const evaluation = client.evaluate(key, carried) as Evaluation
    const { value, variation, reason, ruleId, errorCode, errorDetails, subjectMissing } = evaluation
    if (errorCode !== undefined) return failed(fallback, errorCode, errorDetails ?? messages[errorCode])
    if (subjectMissing)
      return failed(
        fallback,
        'TARGETING_KEY_MISSING',
        'The context lacks the subject of the rollout: targetingKey, or the attributes in bucketBy.',
      )
    const flagMetadata = { ...(ruleId !== undefined && { ruleId }), ...client.getMetadata(key) }
    if (value === undefined || value === null) return { value: fallback, reason, flagMetadata }
    if (typeof value !== kind)
      return failed(fallback, 'TYPE_MISMATCH', `The variation "${variation}" is not of the type ${kind}.`, flagMetadata)
    return { value: value as Value, variant: variation, reason, flagMetadata }
  }

  track(event: string, context: EvaluationContext, { value }: TrackingEventDetails = {}): void {
    this.#client?.track(event, carry(context) ?? {}, value)
  }

  #pass(client: ProviderClient, started: string, signals: Signals): void {
    if (this.#isClosed) return
    let signaled = started
    this.#stops = [
      client.on('change', (keys) => signals.changed([...keys])),
      client.on('ready', () => {
        if (signaled !== 'ready') signals.ready()
        signaled = 'ready'
      }),
      client.on('stale', () => {
        signaled = 'stale'
        signals.stale(staleMessage)
      }),
    ]
  }
}

/**
 * Converts the context to the JSON of a request. OpenFeature contexts can contain a Date, and rules compare its text.
 * Returns undefined if JSON cannot represent the context.
 */
function carry(context: EvaluationContext): EvaluationContext | undefined {
  if (!Object.values(context).some((value) => typeof value === 'object' && value !== null)) return context
  try {
    return JSON.parse(JSON.stringify(context, replaceNonJson))
  } catch {
    return undefined
  }
}

function failed<Value>(
  value: Value,
  errorCode: string,
  errorMessage = errorCode,
  flagMetadata: FlagMetadata = {},
): ResolutionDetails<Value> {
  return { value, reason: 'ERROR', errorCode: errorCode as ErrorCode, errorMessage, flagMetadata }
}

function silence(): FlagsClientError {
  return new FlagsClientError('TIMEOUT', 'No node responded in time.')
}

/** True for a rejected key, which only a person can replace. OpenFeature calls such errors fatal. */
export function isFatal(error: unknown): error is FlagsClientError {
  return (error as FlagsClientError).code === 'REFUSED'
}
