import { FlagsClientError } from './errors.ts'

type Listener<Args extends readonly unknown[]> = (...args: Args) => void

/** Typed event listeners. A listener that throws affects neither the others nor the process. */
export class Listeners<Events extends Readonly<Record<keyof Events, readonly unknown[]>>> {
  readonly #listeners: { [Name in keyof Events]?: Set<Listener<Events[Name]>> } = {}
  /** The failure of a listener since the last change. */
  failure: FlagsClientError | undefined

  /** Returns a function that removes the listener. */
  on<Name extends keyof Events>(name: Name, listener: Listener<Events[Name]>): () => void {
    this.#listeners[name] ??= new Set()
    const listeners: Set<Listener<Events[Name]>> = this.#listeners[name]
    listeners.add(listener)
    return () => {
      listeners.delete(listener)
    }
  }

  has(name: keyof Events): boolean {
    return !!this.#listeners[name]?.size
  }

  emit<Name extends keyof Events>(name: Name, ...args: Events[Name]): void {
    if (name === 'change') this.failure = undefined
    for (const listener of this.#listeners[name] ?? []) void this.call(() => listener(...args))
  }

  /** Calls a listener synchronously, and also catches the rejection of an async one. */
  async call(listener: () => unknown): Promise<void> {
    try {
      await listener()
    } catch (error) {
      this.failure = new FlagsClientError('WARNING', 'A listener failed.')
      console.error(this.failure.message, error)
    }
  }
}
