import { DatabaseSync } from 'node:sqlite'
import { expect, test } from 'vitest'
import { checksumNotes } from '../../src/storage/checksums.ts'
import { NodeTable } from '../../src/storage/node-table.ts'
import { migrate } from '../../src/storage/schema.ts'
import { notesAt } from './records.ts'

test('the time in a file that an earlier release has written to is unknown until the next notes', () => {
  const database = new DatabaseSync(':memory:')
  migrate(database)
  const { id = '', notes } = new NodeTable(database).row ?? {}
  expect([id.length, notes?.wallMs]).toEqual([16, 0])
  const read = () => new NodeTable(database).row
  new NodeTable(database).write({ id, notes: notesAt(5) })
  expect(read()).toEqual({ id, notes: notesAt(5) })

  const { issued, lastContactWallMs } = notesAt(9)
  database
    .prepare('UPDATE node SET issued = ?, last_contact_wall_ms = ?, checksum = ?')
    .run(issued, lastContactWallMs, checksumNotes(id, notesAt(9)))
  expect(read()).toEqual({ id, notes: { issued, lastContactWallMs, wallMs: 0 } })
  database.prepare('UPDATE node SET last_contact_wall_ms = 1').run()
  expect(read()).toBeNull()
  database.close()
})
