import { printable } from '../../base/text/printable.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'

/** The environments that the writes of a command have changed, and those that the user already knows about. */
export class ChangedEnvironments {
  readonly #changed = new Set<string>()
  /** A command without an environment changes `default`. */
  readonly #named = new Set([defaultEnvironment])

  add(names: readonly string[]): void {
    for (const name of names) this.#changed.add(name)
  }

  /** Marks environments that the arguments or the output of the command name. */
  markNamed(names: readonly (string | undefined)[]): void {
    for (const name of names) if (name !== undefined) this.#named.add(name)
  }

  /** Returns a line about the other changed environments, or '' if there are none. */
  describe(): string {
    const others = [...this.#changed.difference(this.#named)].sort()
    if (others.length === 0) return ''
    return `The change applies to ${printable(new Intl.ListFormat('en').format(others))}.\n`
  }
}
