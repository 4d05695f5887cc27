import {
  ClientProviderEvents,
  type EvaluationContext,
  type JsonValue,
  OpenFeatureEventEmitter,
  type Provider,
  ProviderFatalError,
  type ResolutionDetails,
  type TrackingEventDetails,
} from '@openfeature/web-sdk'
import { ClientSource, isFatal, type ProviderClient } from './openfeature/client-source.ts'
import type { ClientOptions } from './options.ts'

/** The OpenFeature provider for browsers. It evaluates locally, so changing the context needs no request. */
export class FlagsMeshWebProvider implements Provider {
  readonly metadata = { name: 'flags-mesh' }
  readonly runsOn = 'client'
  readonly events = new OpenFeatureEventEmitter()
  readonly #source: ClientSource

  /** Accepts the options of `FlagsClient.connect`, or an existing client, which the caller must close. */
  constructor(client: ClientOptions | ProviderClient) {
    this.#source = new ClientSource(client)
  }

  async initialize(context: EvaluationContext = {}): Promise<void> {
    try {
      await this.#source.connect({
        ready: () => this.events.emit(ClientProviderEvents.Ready),
        stale: (message) => this.events.emit(ClientProviderEvents.Stale, { message }),
        changed: (flagsChanged) => this.events.emit(ClientProviderEvents.ConfigurationChanged, { flagsChanged }),
      })
      await this.#source.passUser(context)
    } catch (error) {
      throw isFatal(error) ? new ProviderFatalError(error.message) : error
    }
  }

  onContextChange(_before: EvaluationContext, context: EvaluationContext): Promise<void> | undefined {
    return this.#source.contextChanged(context)
  }

  onClose(): Promise<void> {
    return this.#source.close()
  }

  resolveBooleanEvaluation(key: string, fallback: boolean, context: EvaluationContext): ResolutionDetails<boolean> {
    return this.#source.resolve('boolean', key, fallback, context)
  }

  resolveStringEvaluation(key: string, fallback: string, context: EvaluationContext): ResolutionDetails<string> {
    return this.#source.resolve('string', key, fallback, context)
  }

  resolveNumberEvaluation(key: string, fallback: number, context: EvaluationContext): ResolutionDetails<number> {
    return this.#source.resolve('number', key, fallback, context)
  }

  resolveObjectEvaluation<Value extends JsonValue>(
    key: string,
    fallback: Value,
    context: EvaluationContext,
  ): ResolutionDetails<Value> {
    return this.#source.resolve('object', key, fallback, context)
  }

  track(event: string, context: EvaluationContext, details?: TrackingEventDetails): void {
    this.#source.track(event, context, details)
  }
}
