/** Options for a test that takes over a quarter of a second of CPU time. CI runs it, but a plain `npm test` does not. */
export const heavy = { tags: ['heavy'] }
