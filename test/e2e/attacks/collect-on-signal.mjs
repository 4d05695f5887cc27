import { writeFileSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'

// Loaded into a node under attack before its own code. Forces a garbage collection on a signal, so that a test can
// measure the live memory.
if (isMainThread) {
  process.on('SIGUSR2', () => {
    globalThis.gc()
    const { heapUsed, external } = process.memoryUsage()
    writeFileSync(process.env.LIVE_BYTES_FILE, String(heapUsed + external))
  })
}
