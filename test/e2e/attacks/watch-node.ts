import { once } from 'node:events'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { expect, onTestFinished } from 'vitest'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { residentBytes } from '../../support/cluster/process-figures.ts'
import { until } from '../../support/cluster/until.ts'

/** The results of polling a node's health and memory. */
export interface Watched {
  readonly probes: number
  /** Probes that were rejected, interrupted, or not answered within a minute. */
  readonly failures: number
  readonly longestMs: number
  /**
   * Maximum processor time of the node's main thread between a probe and its response, in milliseconds. It excludes the
   * wait for a processor on a busy machine. 0 if the system does not report it.
   */
  readonly longestWorkMs: number
  /** Maximum resident memory at any probe. */
  readonly peakMb: number
}

export interface Watch {
  /** Stops the probes. Fails the test if the node did not answer or was blocked. */
  stop(): Promise<Watched>
}

/**
 * Processor time between a probe and its response, in milliseconds, that counts as blocked. On a quiet machine, it is
 * at most 250. A blocked node takes many seconds.
 */
const frozenMs = 2_000

/** A node whose garbage collection a test can trigger. */
export interface SmallNode extends NodeProcess {
  readonly liveBytesFile: string
}

/** Starts a node with a small heap, so that a memory leak ends it. */
export async function startSmallNode(
  heapMb: number,
  {
    env = {},
    args = [],
    cluster = uniqueCluster(),
  }: { env?: NodeJS.ProcessEnv; args?: string[]; cluster?: string } = {},
): Promise<SmallNode> {
  const collecting = `--expose-gc --import=${new URL('./collect-on-signal.mjs', import.meta.url)}`
  const NODE_OPTIONS = `--max-old-space-size=${heapMb} ${collecting}`
  const dataDir = makeDirectory()
  const liveBytesFile = join(dataDir, 'live-bytes')
  const node = await startNode({
    dataDir,
    cluster,
    args,
    env: { NODE_OPTIONS, LIVE_BYTES_FILE: liveBytesFile, ...env },
  })
  return { ...node, liveBytesFile }
}

/**
 * Polls the node's health and memory until stopped. Runs in its own thread, because some attacks block the thread of
 * the test. Resolves when the first probe is answered.
 */
export async function watchNode({ url, pid }: Pick<NodeProcess, 'url' | 'pid'>): Promise<Watch> {
  const worker = new Worker(new URL('./watch-worker.ts', import.meta.url), { workerData: { url, pid } })
  onTestFinished(() => void worker.terminate())
  await once(worker, 'message')
  return {
    async stop() {
      worker.postMessage('stop')
      const [seen] = (await once(worker, 'message')) as [Watched]
      const { failures, longestMs, longestWorkMs, peakMb } = seen
      console.log(
        `the slowest probe took ${longestMs} ms, with at most ${longestWorkMs} ms of work; ${peakMb} MB at most`,
      )
      expect(failures).toBe(0)
      expect(longestWorkMs).toBeLessThan(frozenMs)
      return seen
    },
  }
}

/** Memory after garbage collection, in MB. */
export interface Held {
  /** Memory in use: the V8 heap and buffers outside it. */
  readonly liveMb: number
  /** Memory that the process has from the system, including what its allocator keeps for later. */
  readonly residentMb: number
}

export async function heldBy({ pid, liveBytesFile }: SmallNode): Promise<Held> {
  rmSync(liveBytesFile, { force: true })
  process.kill(pid, 'SIGUSR2')
  const liveBytes = await until('the garbage is collected', async () =>
    existsSync(liveBytesFile) ? Number(readFileSync(liveBytesFile, 'utf8')) || null : null,
  )
  return { liveMb: liveBytes / 2 ** 20, residentMb: residentBytes(pid) / 2 ** 20 }
}

/**
 * Measures the memory of a node that has created all routes and their schemas. A node that has just started takes 30 MB
 * less.
 */
export async function heldAtRest(node: SmallNode): Promise<Held> {
  await (await fetch(`${node.url}/openapi.json`)).arrayBuffer()
  const { liveMb, residentMb } = await heldBy(node)
  // The allocator of a node at rest returns up to 5 MB more.
  return { liveMb, residentMb: residentMb - 5 }
}

/**
 * Permitted growth after an attack. The allocator keeps and reuses 10 to 60 MB after 400 concurrent connections, and
 * more after thousands. A leak in these attacks would take hundreds of MB in both values.
 */
const keptMax: Held = { liveMb: 50, residentMb: 150 }

/**
 * Waits until a node's memory exceeds `before` by at most `keptMax` and `ownMb`, which is the memory that the node
 * keeps on purpose.
 */
export async function memoryReturns(node: SmallNode, before: Held, ownMb = 0): Promise<void> {
  const text = ({ liveMb, residentMb }: Held) => `${Math.round(liveMb)} MB live, ${Math.round(residentMb)} MB resident`
  const after = await until(`the node is back at ${text(before)}, or little more`, async () => {
    const held = await heldBy(node)
    const isBack = (['liveMb', 'residentMb'] as const).every((mb) => held[mb] < before[mb] + keptMax[mb] + ownMb)
    return isBack ? held : null
  })
  console.log(`before: ${text(before)}; afterwards: ${text(after)}`)
}
