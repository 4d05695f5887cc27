/** Options for a test that takes much longer than others of its kind. test/README.md says which runs skip it. */
export const heavy = { tags: ['heavy'] }
