#!/usr/bin/env node
import nodeModule from 'node:module'
import { servesNode } from './cli/connection/serves-node.ts'
import { StorageThread } from './storage/storage-thread.ts'

// Checked before anything else. The static imports work on older versions, but later ones would fail cryptically.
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

/** How long a signal waits for a node that is still opening its disk. There are no requests to drain yet. */
const stopStartMsMax = 3_000
/** How long after a second signal the process is killed, even if the disk hangs. */
const forcedStopMs = 1_000

async function serve(config: import('./config/config.ts').Config, thread?: StorageThread): Promise<void> {
  let opening: import('./node/open-store.ts').OpenedStore | undefined
  let stopMs = stopStartMsMax
  // Registered early, because PID 1 in a container ignores signals that have no handler.
  const signalled = new Promise<string>((resolve) => {
    let asked = false
    for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
      process.on(name, () => {
        // Acknowledged writes are already on disk. `process.exit` could hang on a stuck disk, and no timer would fire
        // then.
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
  // It is safe to stop here: the node has not served a request yet, and its data is always consistent.
  if (node === null) return opening.store.close()
  stopMs = stopMsMax(config)
  // Flush now rather than at exit, which a killed node never reaches. Other nodes can then use the cache right away.
  nodeModule.flushCompileCache()
  onStarted()
  const signal = await Promise.race([signalled, node.refusal.then((reason) => Promise.reject(reason))])
  node.logger.info({ signal }, 'stopping')
  await node.stop()
}

async function main(): Promise<void> {
  // This exit code applies if the event loop drains early, for example when the terminal closes during a prompt.
  process.exitCode = 1
  const argv = process.argv.slice(2)
  // The storage thread takes 30 ms to start, so let it do that while we parse settings and load modules.
  const thread = servesNode(argv) ? new StorageThread() : undefined
  const { runCli } = await import('./cli/cli.ts')
  process.exit(await runCli(argv, process.env, (config) => serve(config, thread)))
}

void main()
