import { cpSync, existsSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeEach, expect, test } from 'vitest'
import { ask, convergence, flagKeysOf, meshOf } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'

const pageBytes = 4096
const flagCount = 150
const keys = Array.from({ length: flagCount }, (_, i) => `flag-${String(i).padStart(3, '0')}`)

const cluster = uniqueCluster()
const intactDir = makeDirectory(afterAll)
let dataDir: string

/** Leaves a directory whose flags are all in the database file. Returns the id of its node. */
async function fillDirectory(): Promise<string> {
  const node = await startNode({ dataDir: intactDir, cluster }, afterAll)
  const flags = keys.map((key) => ({ key, enabled: true, description: `what ${key} is for, in a few words` }))
  expect((await ask(node, 'POST', '/import', { flags, segments: [] }))?.status).toBe(200)
  const { self } = await meshOf(node)
  expect(await node.end('SIGTERM')).toBe(0)
  return self.id
}

const nodeId = await fillDirectory()

beforeEach(() => {
  dataDir = makeDirectory()
  cpSync(intactDir, dataDir, { recursive: true })
})

function change(damage: (bytes: Buffer) => void): void {
  const path = join(dataDir, 'flags.db')
  const bytes = readFileSync(path)
  damage(bytes)
  writeFileSync(path, bytes)
}

/**
 * Returns the positions of a register's rows. In a row, the stamp and the value follow the key. When SQLite splits a
 * page, it leaves a copy behind that it does not read. Omits a copy if another row has overwritten its value.
 */
function rowsOf(bytes: Buffer, registerKey: string): number[] {
  const rows: number[] = []
  for (let at = bytes.indexOf(registerKey); at >= 0; at = bytes.indexOf(registerKey, at + 1)) {
    const columns = bytes.toString('latin1', at + registerKey.length, at + registerKey.length + 42)
    if (/^[0-9a-f]{32}\{"schema":/.test(columns)) rows.push(at)
  }
  expect(rows).not.toEqual([])
  return rows
}

const victim = 'flag|default|flag-077|definition'

const placesOf = {
  'a value': (bytes: Buffer) => rowsOf(bytes, victim).map((row) => row + victim.length + 40),
  'a key': (bytes: Buffer) => rowsOf(bytes, victim).map((row) => row + 20),
  'the header of the first page of registers': () => [pageBytes],
  'the header of another page': () => [5 * pageBytes + 3],
  'the header of the file': () => [0],
}

test.each([
  ['a value', [1]],
  ['a key', [1]],
  ['the header of the first page of registers', [0]],
  // The header contains the number of rows. A deleted row can follow the last one.
  ['the header of another page', [0, 1]],
  ['the header of the file', [0]],
] as const)(
  'one bad byte in %s loses at most its register: the node serves the rest and reports the loss',
  async (place, lost) => {
    change((bytes) => {
      for (const at of placesOf[place](bytes)) bytes.writeUInt8(0x7e, at)
    })
    const node = await startNode({ dataDir, cluster })
    const held = await flagKeysOf(node)
    expect(held.size).toBeGreaterThanOrEqual(flagCount - Math.max(...lost))
    expect((await meshOf(node)).self.id).toBe(nodeId)
    expect((await ask(node, 'POST', '/evaluate', { flagKey: 'flag-001' }))?.body).toMatchObject({ value: true })
    const { notice } = (await ask(node, 'GET', '/health'))?.body ?? {}
    expect(notice).toMatch(new RegExp(`the database was damaged: recovered \\d+ entries, lost [${lost.join('')}] rows`))
    const said = node.log.find(({ msg }) => msg === 'recovered a damaged database')
    expect(said).toMatchObject({ level: expect.anything(), pagesLost: 0 })
    expect(lost).toContain(said?.rowsLost)
    expect(existsSync(String(said?.moved))).toBe(true)
    expect((await ask(node, 'PUT', '/flags/flag-077', { key: 'flag-077' }))?.status).toBeLessThan(300)
  },
)

test('half of the file cut off: half of the flags are served alone, and all of them once a peer is there', async () => {
  const peerDir = makeDirectory()
  const both = [await startNode({ dataDir, cluster }), await startNode({ dataDir: peerDir, cluster })]
  await convergence(both)
  for (const node of both) expect(await node.end('SIGTERM')).toBe(0)
  const path = join(dataDir, 'flags.db')
  truncateSync(path, Math.floor(statSync(path).size / 2))

  const node = await startNode({ dataDir, cluster })
  const held = await flagKeysOf(node)
  expect(held.size).toBeGreaterThan(0)
  expect(held.size).toBeLessThan(flagCount)
  const peer = await startNode({ dataDir: peerDir, cluster })
  await convergence([node, peer])
  await convergence([node, peer])
  for (const one of [node, peer]) expect(await flagKeysOf(one)).toEqual(new Set(keys))
})
