#!/usr/bin/env node
import nodeModule from 'node:module'
import { servesNode } from './cli/connection/serves-node.ts'
import { StorageThread } from './storage/storage-thread.ts'

// The first statement of the program. The imports above work in older versions, but the others would fail without the
// reason.
const nodeMajorMin = 26
if (Number.parseInt(process.versions.node, 10) < nodeMajorMin) {
  console.error(
    `flags-mesh needs Node.js ${nodeMajorMin} or newer, and this is ${process.version}: get it from https://nodejs.org.`,
  )
  process.exit(1)
}

// Runs before other modules load, so that the next start and other nodes on this machine reuse the compiled code.
nodeModule.enableCompileCache()

const { promise, resolve: onStarted } = Promise.withResolvers<void>()
/** Resolves when a node has started. */
export const started = promise

/** Milliseconds until a signal ends a starting node that waits for its disk. It has no requests to finish. */
const stopStartMsMax = 3_000
/** Milliseconds until a second signal ends the process, even if the disk does not respond. */
const forcedStopMs = 1_000

async function serve(config: import('./config/config.ts').Config, thread?: StorageThread): Promise<void> {
  let opening: import('./node/open-store.ts').OpenedStore | undefined
  let stopMs = stopStartMsMax
  // Registered early: process 1 of a container ignores signals without a handler.
  const signalled = new Promise<string>((resolve) => {
    let asked = false
    for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
      process.on(name, () => {
        // Acknowledged writes are on disk. `process.exit` waits for the disk, and no timer runs meanwhile.
        setTimeout(() => process.kill(process.pid, 'SIGKILL'), asked ? forcedStopMs : stopMs)
        // A second signal skips the wait for open requests.
        if (asked) void Promise.resolve(opening?.store.close()).then(() => process.exit(1))
        asked = true
        resolve(name)
      })
    }
  })
  // Without this handler, SIGUSR1 opens the debugger port of Node.js to all local processes. Scripts send this signal
  // to servers to reopen log files.
  process.on('SIGUSR1', () => undefined)
  if (config.restore !== null)
    await (await import('./node/restore/startup-restore.ts')).checkRestoreOption(config.restore, config.dataDir)
  // Reads the disk while the other modules load.
  const { openStore } = await import('./node/open-store.ts')
  opening = openStore(config, thread)
  const { startNode, stopMsMax } = await import('./node/node.ts')
  const node = await Promise.race([startNode(config, opening), signalled.then(() => null)])
  // The node has not answered any request, and its data is consistent at all times.
  if (node === null) return opening.store.close()
  stopMs = stopMsMax(config)
  // Writes the cache early, because a killed node does not reach the exit, and other nodes can use the cache
  // immediately.
  nodeModule.flushCompileCache()
  onStarted()
  const signal = await Promise.race([signalled, node.refusal.then((reason) => Promise.reject(reason))])
  node.logger.info({ signal }, 'stopping')
  await node.stop()
}

async function main(): Promise<void> {
  // Applies if the process has nothing left to wait for, such as an answer from a terminal that was closed.
  process.exitCode = 1
  const argv = process.argv.slice(2)
  // A thread needs 30 ms to start. Meanwhile, this one reads the settings and loads the other modules.
  const thread = servesNode(argv) ? new StorageThread() : undefined
  const { runCli } = await import('./cli/cli.ts')
  process.exit(await runCli(argv, process.env, (config) => serve(config, thread)))
}

void main()
