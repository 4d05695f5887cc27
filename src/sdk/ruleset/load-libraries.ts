import {
  type Libraries,
  type LibraryName,
  listRequiredLibraries,
  provideLibraries,
} from '../../evaluation/compile/libraries.ts'
import type { RulesetDocument } from './ruleset-document.ts'

const loaders: { readonly [Name in LibraryName]: () => Promise<{ readonly library: Libraries[Name] }> } = {
  re2: () => import('../libraries/re2.ts'),
  semver: () => import('../libraries/semver.ts'),
  ipaddr: () => import('../libraries/ipaddr.ts'),
  jsonLogic: () => import('../libraries/json-logic.ts'),
  foreign: () => import('../libraries/foreign.ts'),
  timeWindows: () => import('../libraries/time-windows.ts'),
  sha256: () => import('../libraries/sha256.ts'),
  sha1: () => import('../libraries/sha1.ts'),
}
const loaded = new Set<LibraryName>()

/**
 * Returns the libraries that a ruleset needs and that are not loaded yet. Most rulesets need none. Ignores invalid
 * rules.
 */
export function findMissingLibraries({ flags, segments = [] }: RulesetDocument): LibraryName[] {
  const needed = new Set<LibraryName>()
  for (const holder of [...flags, ...segments]) {
    try {
      for (const name of listRequiredLibraries(holder)) needed.add(name)
    } catch {
      // Compiling the flag fails in the same way and reports the error.
    }
  }
  return [...needed].filter((name) => !loaded.has(name))
}

export async function loadLibraries(names: readonly LibraryName[]): Promise<void> {
  await Promise.all(
    names.map(async (name) => {
      provideLibraries({ [name]: (await loaders[name]()).library })
      loaded.add(name)
    }),
  )
}
