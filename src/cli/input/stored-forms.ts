import type { Flag } from '../../evaluation/model/model.ts'
import { type AmbiguousNumber, keepStoredForms } from '../../formats/ambiguous-numbers.ts'
import { readPages } from '../connection/read-pages.ts'
import type { Session } from '../connection/session.ts'

/** Applies `keepStoredForms` to a document that the command has parsed, and shows the warnings. */
export async function useStoredForms(
  { api, namespace, warn }: Session,
  document: unknown,
  numbers: readonly AmbiguousNumber[],
): Promise<void> {
  const stored = new Map<string | undefined, ReadonlyMap<string, Flag>>()
  for (const name of new Set(numbers.map((number) => number.namespace))) {
    const flags = await readPages<Flag>(api, 'flags', { namespace: name ?? namespace })
    stored.set(name, new Map(flags.map((flag) => [flag.key, flag])))
  }
  const warnings = keepStoredForms(document, numbers, (number) => stored.get(number.namespace)?.get(number.key))
  for (const { path, message } of warnings) warn(`${path}: ${message}`)
}
