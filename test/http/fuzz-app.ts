import type { LightMyRequestResponse } from 'fastify'
import { expect } from 'vitest'
import { type DocumentedOperation, type OpenApi, readOpenApi } from '../../scripts/fuzz-http/openapi-document.ts'
import { fuzzRequests } from '../../scripts/fuzz-http/requests.ts'
import { seededRandom } from '../../src/base/random.ts'
import { randomSeed } from '../support/random-seed.ts'
import type { Testbed } from './testbed.ts'

export interface AppFuzz {
  /** The test file, for the command that replays the seed. */
  readonly file: string
  readonly requests: number
  /** Sent with each request, in addition to the headers that the fuzzer generates. */
  readonly headers?: Record<string, string>
  /** Describes the error in a response. Returns '' for a correct response. */
  wrongIn(response: LightMyRequestResponse, operation: DocumentedOperation, api: OpenApi): string
}

/** Sends requests generated from the document and checks every response. Returns the number of responses by status. */
export async function fuzzApp(
  { app, send }: Pick<Testbed, 'app' | 'send'>,
  fuzz: AppFuzz,
): Promise<Map<number, number>> {
  const api = readOpenApi((await send('GET', '/openapi.json')).text)
  const requests = fuzzRequests(api, seededRandom(randomSeed))
  const seen = new Map<number, number>()
  for (let i = 0; i < fuzz.requests; i++) {
    const { operation, url, headers: made, body } = requests.next().value
    if (operation.path.includes('stream')) continue
    const headers = { ...made, ...fuzz.headers }
    const response = await app.inject({ method: operation.method, url, headers, payload: body })
    const { statusCode: status } = response
    const wrong = fuzz.wrongIn(response, operation, api)
    const text = wrong === '' ? '' : response.body
    const what = {
      replay: `FUZZ_SEED=${randomSeed} npx vitest run --project nodes ${fuzz.file}`,
      i,
      name: operation.name,
      url,
      headers,
      body: body?.toString(),
      status,
      text,
    }
    expect({ ...what, wrong }).toEqual({ ...what, wrong: '' })
    seen.set(status, (seen.get(status) ?? 0) + 1)
  }
  return seen
}
