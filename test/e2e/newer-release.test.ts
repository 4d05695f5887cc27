import { join } from 'node:path'
import { expect, test } from 'vitest'
import { resourceKey, toRegisterKey } from '../../src/base/register-keys.ts'
import { RegisterFile } from '../../src/storage/register-file.ts'
import { ask } from '../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../support/cluster/node-process.ts'

const alone = ['--multicast', 'off']

/** Replaces a register in a data directory with one in the format of a newer release. */
function writeAsNewerRelease(dataDir: string, key: string): void {
  const file = new RegisterFile(join(dataDir, 'flags.db'))
  const held = [...file.records()].find((record) => record.key === key)
  if (!held) throw new Error(`There is no register ${key}`)
  const value = new TextEncoder().encode(JSON.stringify({ schema: 99, birth: '', ended: '', data: { rings: [1] } }))
  const stamp = held.stamp.replace(/^.{12}/, (time) => (Number.parseInt(time, 16) + 1).toString(16).padStart(12, '0'))
  file.transact(() => file.put([{ ...held, stamp: stamp as typeof held.stamp, seen: held.stamp, value }]))
  file.close()
}

test('a node that is rolled back serves the earlier version of a flag that it cannot read, and reports it', async () => {
  const place = { dataDir: makeDirectory(), cluster: uniqueCluster(), args: alone }
  const newer = await startNode(place)
  await ask(newer, 'POST', '/flags', {
    key: 'f',
    enabled: true,
    variations: { a: 1, b: 2 },
    type: 'number',
    fallthrough: { variation: 'b' },
  })
  await newer.end('SIGTERM')
  writeAsNewerRelease(place.dataDir, toRegisterKey(resourceKey('flag', 'default', 'f'), 'targeting|default'))

  const outdated = [{ kind: 'flag', namespace: 'default', key: 'f', served: 'earlier' }]
  for (const workers of ['1', '2']) {
    const node = await startNode({ ...place, args: [...alone, '--workers', workers] })
    expect((await ask(node, 'GET', '/flags/f/evaluate'))?.body).toMatchObject({ value: 2, variation: 'b' })
    expect((await ask(node, 'GET', '/flags/f'))?.body).toMatchObject({ fallthrough: { variation: 'b' } })
    expect((await ask(node, 'GET', '/health'))?.body).toMatchObject({ status: 'ok', outdated })
    expect((await ask(node, 'GET', '/mesh'))?.body).toMatchObject({ outdated })
    expect(node.log).toContainEqual(expect.objectContaining({ resources: ['flag default/f'], count: 1 }))
    await node.end('SIGTERM')
  }
})
