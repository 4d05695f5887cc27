/** `node:crypto` for pure modules: a hash has no side effects. */
export const { createHash, hash } = process.getBuiltinModule('node:crypto')
