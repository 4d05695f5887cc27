import { freemem, totalmem } from 'node:os'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import {
  bodiesBytesMax,
  bulkFrameBytesMax,
  documentsKeptBytesMax,
  framesBytesMax,
  patternsBytesMax,
  responsesBytesMax,
} from '../../base/limits.ts'

const megabyte = 1024 * 1024
/** With at least this much memory, no limit is scaled down. */
export const normalBytes = 2_048 * megabyte

/** Memory of a node without flags, and of an evaluation worker without flags. */
const nodeBytes = 100 * megabyte
const workerBytes = 33 * megabyte
/** Memory per stored byte of the ruleset in the main thread and in a worker, if all clients evaluate remotely. */
const copiesInNode = 10
const copiesInWorker = 6
/** The same at the peak, with SDKs of all vendors. `bench/growth.ts` measures it with flags in five environments. */
const copiesWithClients = 20
/** Workers leave room for a ruleset of this size: 10,000 flags of 800 bytes. */
const rulesetBytesMin = 12 * megabyte
/** Every node accepts a ruleset of this size. */
const acceptedBytesMin = 2_000_000
/**
 * Memory per byte of an import of small flags, measured with 10,000 flags of 800 bytes: its text, objects, registers
 * and log entries, and the compiled flags, which stay.
 */
const copiesOfImport = 24

/** Share of the heap that a ruleset can fill. V8 ends a process in which a collection leaves more than about 80 %. */
const heapShareMax = 0.7

/** Limits that follow from the memory that a process may use. */
export interface MemoryLimits {
  /** Bytes of request bodies in memory. */
  readonly bodies: number
  /** Bytes of unread large responses. */
  readonly answers: number
  /** Bytes of frames from members of the mesh. */
  readonly frames: number
  /** Bytes of cached rulesets and exports. */
  readonly documents: number
  /** Bytes of compiled regular expressions in each thread. */
  readonly patterns: number
  /** Flags per format of another server that stay translated for clients that poll. Each takes about 1 KB. */
  readonly translatedFlags: number
}

/** Returns the cgroup memory limit, or else the machine's total memory. */
export function memoryBytes(): number {
  return Math.min(process.constrainedMemory() || Number.POSITIVE_INFINITY, totalmem())
}

/** Returns the limits for a process with this memory. */
export function computeLimits(bytes: number): MemoryLimits {
  return {
    bodies: Math.min(bodiesBytesMax, Math.floor((bodiesBytesMax * bytes) / normalBytes)),
    answers: Math.min(responsesBytesMax, Math.floor(bytes / 8)),
    frames: Math.max(4 * bulkFrameBytesMax, Math.min(framesBytesMax, Math.floor(bytes / 8))),
    documents: Math.min(documentsKeptBytesMax, Math.floor(bytes / 32)),
    patterns: Math.min(patternsBytesMax, Math.floor(bytes / 16)),
    translatedFlags: Math.floor(Math.min(bytes, 2 * normalBytes) / 32 / 1024),
  }
}

/** Returns how many bytes of request bodies the free memory can handle. */
export function roomForBodies(): number {
  return freeBytes(1) / copiesOfImport
}

/** Returns how many more stored bytes of ruleset fit in the free memory. */
export function roomForRuleset(): number {
  return Math.max(0, freeBytes(heapShareMax)) / copiesInNode
}

function freeBytes(heapShare: number): number {
  const { heap_size_limit: heapMax, used_heap_size: heap } = getHeapStatistics()
  return Math.min(roomForProcess(), heapShare * heapMax - heap)
}

/** Returns how many more bytes the process can use. */
export function roomForProcess(): number {
  return Math.min(memoryBytes() - process.memoryUsage.rss(), freemem())
}

/** Returns the memory that a node without workers needs for a ruleset. */
export function estimateMemory(rulesetBytes: number): number {
  return nodeBytes + copiesWithClients * rulesetBytes
}

/** Returns the least memory that can hold a backup. A low estimate, because a wrong refusal prolongs an outage. */
export function memoryToRestore(backup: { readonly rulesetBytes: number; readonly logBytes: number }): number {
  return nodeBytes + (copiesInNode / 2) * backup.rulesetBytes + backup.logBytes
}

/** Returns the ruleset size that fits in this memory under any client load. With fewer clients, more fits. */
export function fittingRulesetBytes(bytes: number): number {
  return Math.max(acceptedBytesMin, Math.floor((bytes - nodeBytes) / copiesWithClients))
}

/** Returns how many evaluation workers fit into this memory: at least 1, and at most `wanted`. */
export function fitWorkers(bytes: number, wanted: number, rulesetBytes: number): number {
  const ruleset = Math.max(rulesetBytes, rulesetBytesMin)
  const free = bytes - nodeBytes - copiesInNode * ruleset
  return Math.max(1, Math.min(wanted, Math.floor(free / (workerBytes + copiesInWorker * ruleset))))
}

/**
 * Makes V8 collect garbage sooner on small machines. By default, the heap can double between collections. Larger
 * machines keep the default, because importing 10,000 flags would take 50% more CPU time.
 */
export function saveMemory(bytes: number): void {
  if (bytes < normalBytes) setFlagsFromString('--heap-growing-percent=15')
}

/** Like `saveMemory`, but only during `work`, because V8 only accepts cached code from a process with default flags. */
export function runSavingMemory(bytes: number, work: () => void): void {
  saveMemory(bytes)
  work()
  if (bytes < normalBytes) setFlagsFromString('--heap-growing-percent=0')
}
