/** The first time takes 4 ms, and other threads that allocate may wait for it. */
const trimEveryMs = 60_000

/**
 * Returns freed memory to the operating system once a minute. By default, glibc only trims the top of its heap, and
 * starting a node with 1,000 flags leaves 9 MB of gaps below it.
 */
export function returnFreedMemory(): void {
  // Also looks for the function after a minute, to keep it out of the start.
  setTimeout(() => {
    const trim = findMallocTrim()
    if (!trim) return
    trim()
    setInterval(trim, trimEveryMs).unref()
  }, trimEveryMs).unref()
}

/** Returns `malloc_trim(0)` of glibc, or undefined if the system has another library or Node.js cannot call it. */
export function findMallocTrim(): (() => void) | undefined {
  const { emitWarning } = process
  // Node.js warns that its interface to native functions can change. The node also works without it.
  process.emitWarning = () => undefined
  try {
    const signature = { arguments: ['u64'], return: 'i32' } as const
    const { functions } = process.getBuiltinModule('node:ffi').dlopen(null, { malloc_trim: signature })
    return () => functions.malloc_trim(0n)
  } catch {
    return undefined
  } finally {
    process.emitWarning = emitWarning
  }
}
