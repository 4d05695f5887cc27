import { readFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'

// Loaded into a node before its own code. Commits wait while the file STALL_FILE exists, like `fsync` on a storage
// device that does not respond. If the file contains a number, each commit waits only that many milliseconds.
const { exec } = DatabaseSync.prototype
const sleeper = new Int32Array(new SharedArrayBuffer(4))

DatabaseSync.prototype.exec = function (sql) {
  const startedMs = performance.now()
  while (sql === 'COMMIT' && performance.now() - startedMs < stallMs()) Atomics.wait(sleeper, 0, 0, 20)
  return exec.call(this, sql)
}

function stallMs() {
  try {
    return Number(readFileSync(process.env.STALL_FILE, 'utf8')) || Number.POSITIVE_INFINITY
  } catch {
    return 0
  }
}
