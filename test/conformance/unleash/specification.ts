import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { UnleashContext } from '../../../scripts/unleash/sdk.ts'
import type { VariantResult } from './unleash-results.ts'

/**
 * A case of Unleash's specification for client authors: a state and the expected results.
 * https://github.com/Unleash/client-specification
 */
export interface Specification {
  readonly name: string
  readonly state: { readonly features: readonly { readonly name: string }[]; readonly segments?: readonly object[] }
  readonly tests?: readonly Case<boolean>[]
  readonly variantTests?: readonly Case<VariantResult>[]
}

export interface Case<ReceivedResponse> {
  readonly description: string
  readonly context: UnleashContext
  readonly toggleName: string
  readonly expectedResult: ReceivedResponse
}

const require = createRequire(import.meta.url)
const index = `file://${require.resolve('@unleash/client-specification/specifications/index.json')}`
const read = (file: string) => JSON.parse(readFileSync(new URL(file, index), 'utf8'))

/** 279 cases in total. */
export const specifications: readonly Specification[] = read('index.json').map(read)
