import {
  type EvaluationContext,
  type JsonValue,
  OpenFeatureEventEmitter,
  type Provider,
  ProviderFatalError,
  type ResolutionDetails,
  ServerProviderEvents,
  type TrackingEventDetails,
} from '@openfeature/server-sdk'
import type { FlagsClient } from './client.ts'
import { ClientSource, isFatal } from './openfeature/client-source.ts'
import type { ClientOptions } from './options.ts'

/** The OpenFeature provider for servers. It evaluates in process, and keeps its ruleset in sync with the cluster. */
export class FlagsMeshProvider implements Provider {
  readonly metadata = { name: 'flags-mesh' }
  readonly runsOn = 'server'
  readonly events = new OpenFeatureEventEmitter()
  readonly #source: ClientSource

  /** Accepts the options of `FlagsClient.connect`, or an existing client, which the caller must close. */
  constructor(client: ClientOptions | FlagsClient) {
    this.#source = new ClientSource(client)
  }

  async initialize(): Promise<void> {
    try {
      await this.#source.connect({
        ready: () => this.events.emit(ServerProviderEvents.Ready),
        stale: (message) => this.events.emit(ServerProviderEvents.Stale, { message }),
        changed: (flagsChanged) => this.events.emit(ServerProviderEvents.ConfigurationChanged, { flagsChanged }),
      })
    } catch (error) {
      throw isFatal(error) ? new ProviderFatalError(error.message) : error
    }
  }

  onClose(): Promise<void> {
    return this.#source.close()
  }

  async resolveBooleanEvaluation(
    key: string,
    fallback: boolean,
    context: EvaluationContext,
  ): Promise<ResolutionDetails<boolean>> {
    return this.#source.resolve('boolean', key, fallback, context)
  }

  async resolveStringEvaluation(
    key: string,
    fallback: string,
    context: EvaluationContext,
  ): Promise<ResolutionDetails<string>> {
    return this.#source.resolve('string', key, fallback, context)
  }

  async resolveNumberEvaluation(
    key: string,
    fallback: number,
    context: EvaluationContext,
  ): Promise<ResolutionDetails<number>> {
    return this.#source.resolve('number', key, fallback, context)
  }

  async resolveObjectEvaluation<Value extends JsonValue>(
    key: string,
    fallback: Value,
    context: EvaluationContext,
  ): Promise<ResolutionDetails<Value>> {
    return this.#source.resolve('object', key, fallback, context)
  }

  track(event: string, context: EvaluationContext, details?: TrackingEventDetails): void {
    this.#source.track(event, context, details)
  }
}
