import { parentPort } from 'node:worker_threads'
import { returnFreedMemory } from './freed-memory.ts'
import type { OpenRequest } from './protocol.ts'
import { StorageWorker } from './storage-worker.ts'

/**
 * Entry point of the storage thread. It serves all directories of a process, because each thread costs 17 MB. Started
 * by `storage-thread.ts`.
 */
if (parentPort === null) throw new Error('storage/worker.ts runs as a worker thread')
const thread = parentPort

let served = 0
thread.on('message', ({ task, port }: OpenRequest) => {
  served++
  port.once('close', () => {
    served--
    if (served === 0) thread.close()
  })
  new StorageWorker(task, port).start()
})
returnFreedMemory()
