import { defineConfig } from 'vitest/config'

/** The tests that StrykerJS runs for `npm run mutate`: those without processes and networks. */
export default defineConfig({
  test: {
    include: [
      'test/{crdt,replica,evaluation,http/access}/**/*.test.ts',
      'test/mesh/transport/{seal,replay-window}.test.ts',
    ],
    tags: [{ name: 'heavy' }],
    setupFiles: ['test/support/random-seed.ts'],
    env: { FUZZ_SEED: '1' },
    testTimeout: 600_000,
  },
})
