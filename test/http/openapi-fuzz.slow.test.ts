import { expect, test } from 'vitest'
import { fuzzApp } from './fuzz-app.ts'
import { createTestbed } from './testbed.ts'

test('every request generated from the document gets a documented response and no internal error', async () => {
  const seen = await fuzzApp(await createTestbed(), {
    file: 'test/http/openapi-fuzz.slow.test.ts',
    requests: 6_000,
    wrongIn({ statusCode, headers, body }, operation, api) {
      const issue = api.faultOf(operation, statusCode, String(headers['content-type'] ?? ''), body)
      return issue === '' && statusCode >= 500 ? 'a mistake of ours' : issue
    },
  })
  // Confirms that enough requests were valid.
  for (const status of [200, 201, 400, 404]) expect(seen.get(status) ?? 0).toBeGreaterThan(5)
})
