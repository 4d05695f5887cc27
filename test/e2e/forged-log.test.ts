// @module-tag heavy
import { expect, test } from 'vitest'
import { SqliteStore } from '../../src/storage/sqlite-store.ts'
import { reworded, textOf } from '../catalog/audit-log/reworded.ts'
import { ask, convergence } from '../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../support/cluster/node-process.ts'
import { until } from '../support/cluster/until.ts'

interface Verification {
  readonly intact: boolean
  readonly entries: number
  readonly digest: string
  readonly refused: readonly string[]
}

async function verify(node: NodeProcess): Promise<Verification> {
  return (await ask(node, 'GET', '/audit/verify'))?.body as unknown as Verification
}

/**
 * Modifies an audit log entry in the database of a stopped node, as its store would write it. Returns the key of the
 * entry's register.
 */
async function forge(dataDir: string, from: string, to: string): Promise<string> {
  const store = new SqliteStore(dataDir)
  const { records, notes } = await store.load()
  const entry = [...records].find(({ key, value }) => key.startsWith('log|') && textOf(value).includes(from))
  if (entry === undefined) throw new Error(`no entry says ${from}`)
  await store.remove([entry.key])
  await store.append([{ ...entry, value: reworded(entry.value, (text) => text.replaceAll(from, to)) }], notes)
  await store.close()
  return entry.key
}

// Of two records with the same stamp, the greater value wins. A forged entry must not reach that comparison, so both
// orders are tested.
test.each(['aaa', 'zzz'])(
  'an entry that was changed to %s in the file of one node is replaced with the original of its peers, and does not spread',
  async (forged) => {
    const cluster = uniqueCluster()
    const dataDir = makeDirectory()
    const start = (directory: string) => startNode({ dataDir: directory, cluster })
    const [peer, victim] = await Promise.all([start(makeDirectory()), start(dataDir)])
    for (const description of ['one', 'two', 'three']) await ask(victim, 'PUT', '/flags/f', { description })
    await convergence([peer, victim])
    const whole = await verify(peer)
    expect(whole).toMatchObject({ intact: true, entries: 3, refused: [] })
    await victim.end('SIGTERM')
    const key = await forge(dataDir, '"two"', `"${forged}"`)

    const returned = await startNode({ dataDir, cluster })
    const found = await until('the genuine entry is back', async () => {
      const verification = await verify(returned)
      return verification.digest === whole.digest ? verification : null
    })
    expect(found).toEqual({ ...whole, intact: false, refused: [key] })
    expect(returned.log.some(({ msg }) => msg === 'rejected forged audit log entries')).toBe(true)
    expect(await verify(peer)).toEqual(whole)
  },
)
