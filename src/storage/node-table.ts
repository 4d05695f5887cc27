import type { DatabaseSync, StatementSync } from 'node:sqlite'
import type { Stamp } from '../crdt/stamp.ts'
import { type NodeId, noNotes, type ReplicaNotes } from '../replica/ports.ts'
import { checksumNotes, checksumTime } from './checksums.ts'
import { newNodeId } from './new-node-id.ts'
import type { Column } from './page-rows.ts'

/** The identity and the notes of this node. */
export interface NodeRow {
  readonly id: NodeId
  readonly notes: ReplicaNotes
}

/**
 * Not a step of `schema.ts`, because earlier releases reject files with unknown steps, but ignore additional columns.
 * They do not update these columns, so each checksum also covers the columns before it.
 */
const addTime = `BEGIN;
  ALTER TABLE node ADD COLUMN wall_ms INTEGER;
  ALTER TABLE node ADD COLUMN time_checksum INTEGER;
  COMMIT`
const addHorizon = `BEGIN;
  ALTER TABLE node ADD COLUMN forgot_at_wall_ms INTEGER;
  ALTER TABLE node ADD COLUMN forgot_at_checksum INTEGER;
  COMMIT`

/** The table `node`, which has one row. */
export class NodeTable {
  /** The row at the start, or null if it fails its checksum. */
  readonly row: NodeRow | null
  readonly #update: StatementSync

  constructor(database: DatabaseSync) {
    const select = database.prepare('SELECT * FROM node')
    select.setReturnArrays(true)
    const find = () => select.get() as unknown as readonly Column[] | undefined
    if (find() === undefined) {
      const id = newNodeId()
      database.prepare("INSERT INTO node VALUES (1, ?, '', 0, ?)").run(id, checksumNotes(id, noNotes))
    }
    const columns = find() ?? []
    if (columns.length === 5) database.exec(addTime)
    if (columns.length <= 7) database.exec(addHorizon)
    this.row = readNode(columns)
    this.#update = database.prepare(
      `UPDATE node SET id = ?, issued = ?, last_contact_wall_ms = ?, checksum = ?, wall_ms = ?, time_checksum = ?,
        forgot_at_wall_ms = ?, forgot_at_checksum = ?`,
    )
  }

  write({ id, notes }: NodeRow): void {
    const { issued, lastContactWallMs, wallMs, forgotAtWallMs } = notes
    const checksum = checksumNotes(id, notes)
    const timeChecksum = checksumTime(checksum, wallMs)
    const horizon =
      forgotAtWallMs === undefined ? [null, null] : [forgotAtWallMs, checksumTime(timeChecksum, forgotAtWallMs)]
    this.#update.run(id, issued, lastContactWallMs, checksum, wallMs, timeChecksum, ...horizon)
  }
}

/** Returns null if the row fails its checksum. */
export function readNode(columns: readonly Column[]): NodeRow | null {
  const [, id, issued, lastContactWallMs, checksum, wallMs, timeChecksum, forgotAtWallMs, forgotAtChecksum] = columns
  if (typeof id !== 'string' || typeof issued !== 'string' || typeof lastContactWallMs !== 'number') return null
  const notes = { issued: issued as Stamp, lastContactWallMs }
  if (checksumNotes(id, notes) !== checksum) return null
  const isTimeKnown = typeof wallMs === 'number' && checksumTime(checksum, wallMs) === timeChecksum
  if (!isTimeKnown) return { id, notes: { ...notes, wallMs: 0 } }
  const hasHorizon =
    typeof forgotAtWallMs === 'number' && checksumTime(timeChecksum, forgotAtWallMs) === forgotAtChecksum
  return { id, notes: { ...notes, wallMs, ...(hasHorizon && { forgotAtWallMs }) } }
}
