import type { MessagePort } from 'node:worker_threads'
import { recordPageBytes } from '../base/limits.ts'
import { packHashes } from '../crdt/record-hashes.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import { noNotes } from '../replica/ports.ts'
import { type BackupOrigin, restoredRecords, writeBackup } from './backup.ts'
import { DataDirectory, ReadOnlyDirectoryError, type Rescue } from './data-directory.ts'
import type { RescueReport } from './loaded.ts'
import { newNodeId } from './new-node-id.ts'
import type { NodeRow } from './node-table.ts'
import type { Reply, Request, Step, StoreTask } from './protocol.ts'
import { packRecords, type RecordPage, unpackRecords } from './record-page.ts'
import { CorruptFileError, type FileContent, type RegisterFile, readSqliteCode, sqliteCodes } from './register-file.ts'

/** Interval to check that the files still exist and can be written when there are no writes. */
const lookEveryMs = 1_000
/** Number of checks between attempts to open a disk that is not writable. */
const looksPerAttempt = 5

/** Runs in the storage thread and does everything that can wait for a disk, for one data directory. */
export class StorageWorker {
  readonly #home: DataDirectory
  readonly #port: MessagePort
  /** The reason why writes are impossible, or null. */
  #unwritable: string | null = null

  constructor({ directory, cluster, renames }: StoreTask, port: MessagePort) {
    this.#home = new DataDirectory(directory, cluster, renames)
    this.#port = port
  }

  /** Sends the content of the directory, then executes requests until it is closed. */
  start(): void {
    try {
      this.#serve(this.#openAndSend())
    } catch (error) {
      this.#send({ type: 'refused', reason: describeError(error) })
      this.#port.close()
    }
  }

  /**
   * Opens the database and sends its content. Replaces a damaged database with its readable content. Returns null if
   * the directory is read-only; its content is sent nevertheless.
   */
  #openAndSend(): RegisterFile | null {
    let rescue: Rescue | null = null
    for (;;) {
      let file: RegisterFile | null = null
      try {
        file = this.#home.open()
        this.#sendPages(file.records())
        this.#sendOpened({ ...file.node, fallbacks: file.fallbacks() }, buildRescueReport(rescue))
        file.markInUse()
        return file
      } catch (error) {
        file?.close()
        if (error instanceof ReadOnlyDirectoryError) return this.#sendUnwritable(error.message)
        if (!(error instanceof CorruptFileError) || rescue !== null) throw error
        this.#send({ type: 'void' })
        rescue = this.#tryRescue()
        if (rescue === null) return this.#sendUnwritable(`the database is broken, and a new one cannot be written`)
      }
    }
  }

  #tryRescue(): Rescue | null {
    try {
      return this.#home.rescue()
    } catch {
      return null
    }
  }

  #sendUnwritable(reason: string): null {
    this.#unwritable = reason
    const { records, fallbacks, node } = this.#home.read()
    this.#sendPages(records)
    const unknown = { id: newNodeId(), notes: noNotes }
    this.#send({ type: 'standing', failure: reason })
    this.#sendOpened({ ...(node ?? unknown), fallbacks }, null)
    return null
  }

  #sendOpened({ id, notes, fallbacks }: NodeRow & Pick<FileContent, 'fallbacks'>, rescue: RescueReport | null): void {
    const { isLost, lacksLog } = this.#home
    const found = { nodeId: id, notes, rescue, isLost, lacksLog }
    this.#send({ type: 'opened', ...found, fallbacks: packRecords(fallbacks) })
  }

  #sendPages(records: Iterable<RegisterRecord>): void {
    let page: RegisterRecord[] = []
    let bytes = 0
    const flush = () => {
      const packed = packRecords(page)
      // Computed here, because the main thread is still loading modules.
      const hashes = packHashes(page)
      this.#port.postMessage({ type: 'page', page: packed, hashes } satisfies Reply, [packed.values.buffer])
      page = []
      bytes = 0
    }
    for (const record of records) {
      page.push(record)
      bytes += record.key.length + (record.value?.length ?? 0)
      if (bytes >= recordPageBytes) flush()
    }
    flush()
  }

  #serve(opened: RegisterFile | null): void {
    let file = opened
    let known = this.#unwritable
    let looks = 0
    const look = () => {
      looks++
      if (file === null && looks % looksPerAttempt === 0) file = this.#reopen()
      const failure =
        file === null ? this.#unwritable : (this.#describeDisplacement(file) ?? this.#findFault(file, known !== null))
      if (failure !== known) this.#send({ type: 'standing', failure })
      known = failure
    }
    const looking = setInterval(look, lookEveryMs).unref()
    let backingUp = Promise.resolve()
    let coming: RecordPage[] = []
    this.#port.on('message', (request: Request) => {
      if (request.type === 'coming') return coming.push(request.page)
      if (request.type === 'commit') {
        const pages = coming
        coming = []
        known =
          file === null ? this.#unwritable : (commit(file, pages, request.steps) ?? this.#describeDisplacement(file))
        return this.#send({ type: 'committed', failure: known })
      }
      if (request.type === 'backUp') {
        backingUp = this.#backUp(file, request.path, request.origin)
        return
      }
      clearInterval(looking)
      void backingUp.then(() => {
        file?.close()
        this.#port.close()
      })
    })
  }

  async #backUp(file: RegisterFile | null, path: string, origin: BackupOrigin): Promise<void> {
    const failure =
      file === null ? this.#unwritable : await writeBackup(file, path, origin).then(() => null, describeError)
    this.#send({ type: 'backedUp', failure })
  }

  /** The replica still has the writes from the meantime and sends them again. */
  #reopen(): RegisterFile | null {
    try {
      return this.#home.open()
    } catch (error) {
      this.#unwritable = describeError(error)
      return null
    }
  }

  /** Returns why the next write would fail, or null. Writes only to a disk that is full or `hasFailed`. */
  #findFault(file: RegisterFile, hasFailed: boolean): string | null {
    try {
      if (!hasFailed && this.#home.hasSpace()) return null
      this.#home.tryWrite()
      file.tryWrite()
      return null
    } catch (error) {
      return describeError(error)
    }
  }

  #describeDisplacement(file: RegisterFile): string | null {
    if (!file.isDisplaced()) return null
    return `the database in ${this.#home.path} was deleted or replaced while the node was running; check that the peers have all flags, or export them, then restart the node`
  }

  #send(reply: Reply): void {
    this.#port.postMessage(reply)
  }
}

function buildRescueReport(rescue: Rescue | null): RescueReport | null {
  if (rescue === null) return null
  const { records, rowsLost, pagesLost, keysLost } = rescue.salvage
  return { moved: rescue.moved, recordsKept: records.length, rowsLost, pagesLost, keysLost }
}

function commit(file: RegisterFile, coming: readonly RecordPage[], steps: readonly Step[]): string | null {
  try {
    file.transact(() => {
      for (const page of coming) file.put(unpackRecords(page))
      for (const step of steps)
        if (step.type === 'append') {
          file.put(unpackRecords(step.page))
          file.note(step.notes)
        } else if (step.type === 'restore') {
          file.put(step.plan.backup.fallbacks)
          file.put(restoredRecords(step.plan))
          file.note(step.plan.backup.notes)
        } else if (step.type === 'identify') file.takeNewId(step.nodeId)
        else file.remove(step.keys)
    })
    return null
  } catch (error) {
    return describeError(error)
  }
}

function describeError(error: unknown): string {
  const code = readSqliteCode(error)
  const message = error instanceof Error ? error.message : String(error)
  if (code === sqliteCodes.full || /^(ENOSPC|EDQUOT)\b/.test(message)) return 'the disk is full'
  if (code === sqliteCodes.readOnly) return `the disk can no longer be written (${message})`
  return code === sqliteCodes.ioError ? `the disk fails (${message})` : message
}
