import { expect, onTestFinished, test, vi } from 'vitest'
import { FlagsError } from '../../src/base/errors.ts'
import { changeBy } from '../support/write-as.ts'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createNewTestbed, createTestbed, type Testbed } from './testbed.ts'

const change = changeBy({ id: 'test', name: 'test', from: '' })

/** Blocks the queue until `release`. `enqueue` starts a request, and resolves once it is waiting. */
function blockQueue({ catalog }: Testbed) {
  const { promise, resolve: release } = Promise.withResolvers<void>()
  void catalog.write(change, () => promise)
  const write = vi.spyOn(catalog, 'write')
  onTestFinished(() => write.mockRestore())
  async function enqueue<Response>(send: () => Promise<Response>) {
    write.mockClear()
    const response = send()
    await expect.poll(() => write, { interval: 1 }).toHaveBeenCalled()
    return { response }
  }
  return { enqueue, release }
}

test('a queued write fails if its key is revoked ahead of it', async () => {
  const bed = await createGuardedTestbed()
  const secret = await bed.makeKey({ role: 'write' })
  const { enqueue, release } = blockQueue(bed)
  await enqueue(() => bed.as(adminKey, 'DELETE', `/keys/${bed.catalog.keys.list()[0]?.id}`))
  const { response } = await enqueue(() => bed.as(secret, 'POST', '/flags', { key: 'late' }))
  release()
  expect((await response).status).toBe(401)
  expect(bed.catalog.flags.get('default', 'late')).toBeUndefined()
})

test('a switch-off outlasts every write that it overtakes, even through a rename', async () => {
  const bed = await createTestbed()
  const isOn = () => bed.catalog.ruleset.find('default', 'default', 'new')?.isOn(0)
  await bed.send('POST', '/flags', { key: 'old', enabled: true })
  const { enqueue, release } = blockQueue(bed)
  await enqueue(() => bed.send('POST', '/flags/old/rename', { to: 'new' }))
  const { response } = await enqueue(() => bed.send('PATCH', '/flags/old', { enabled: true }))
  expect((await bed.send('PATCH', '/flags/old', { enabled: false })).status).toBe(200)
  release()
  expect((await response).json).toMatchObject({ warnings: [{ code: 'STOP_HOLDS' }] })
  expect(isOn()).toBe(false)
  await bed.send('PATCH', '/flags/old', { enabled: true })
  expect(isOn()).toBe(true)
})

test('repeated switch-offs restart a write only once', async () => {
  const { catalog, send } = await createTestbed()
  await send('POST', '/flags', { key: 'pay', enabled: true })
  const switchOffs: Promise<unknown>[] = []
  const turnOff = () =>
    catalog.write({ ...change, kind: 'switch-off' }, (options) =>
      catalog.flags.patch('default', 'pay', { enabled: false }, options),
    )
  await catalog.write(change, (options) => {
    if (switchOffs.length < 5) switchOffs.push(turnOff())
    return catalog.flags.patch('default', 'pay', { owner: 'billing' }, options)
  })
  expect(await Promise.all(switchOffs)).toHaveLength(2)
  expect(catalog.flags.get('default', 'pay')).toMatchObject({ enabled: false, owner: 'billing' })
})

test('a preview cannot store anything, even if the code that it runs takes it for a real write', async () => {
  const { catalog } = await createTestbed()
  const created = catalog.write({ ...change, kind: 'preview' }, (options) =>
    catalog.flags.create('default', { key: 'a' }, { ...options, kind: 'change' }),
  )
  await expect(created).rejects.toThrow('tried to store')
})

test.each([
  [422, 'R', { a: { variations: { old: null }, fallthrough: { variation: 'blue' } } }],
  [422, 'R', { a: { variations: { red: null }, fallthrough: { variation: 'blue' } } }],
  [422, 'R', { a: { variations: { old: null } }, pay: { enabled: false } }],
  [422, 'R', { a: { variations: { old: null } }, pay: { rolloutPercentage: 0 } }],
  [200, 'R', { a: { variations: { red: null, crimson: 'R' }, fallthrough: { variation: 'crimson' } } }],
  [
    200,
    'B',
    { a: { variations: { red: null }, fallthrough: { variation: 'blue' }, environments: { production: {} } } },
  ],
])('after init, removing a variation returns %i and production serves %s for %j', async (status, value, patches) => {
  const { send } = await createTestbed()
  const variations = { old: 'O', red: 'R', blue: 'B' }
  await send('POST', '/flags', {
    key: 'a',
    type: 'string',
    enabled: true,
    variations,
    fallthrough: { variation: 'red' },
  })
  await send('POST', '/flags', { key: 'pay', enabled: true })
  await send('POST', '/init', { environments: ['production'] })
  const response = await ('pay' in patches ? send('PATCH', '/flags', patches) : send('PATCH', '/flags/a', patches.a))
  expect(response.status, response.text).toBe(status)
  expect((await send('GET', '/flags/a/evaluate?environment=production')).json).toMatchObject({ value })
})

test('a switch-off skips the queue even if it also sets the percentage to 0', async () => {
  const bed = await createTestbed()
  await bed.send('POST', '/flags', { key: 'pay', enabled: true })
  blockQueue(bed)
  const { json } = await bed.send('PATCH', '/flags/pay', { enabled: false, rolloutPercentage: 0 })
  expect(json).toMatchObject({ enabled: false })
})

test('a 503 after a stored change does not invite a retry', async () => {
  const bed = await createNewTestbed()
  const { create } = bed.catalog.flags
  using _ = vi.spyOn(bed.catalog.flags, 'create').mockImplementation(async (...request) => {
    await create(...request)
    throw new FlagsError('OVERLOADED', 'Retry later.')
  })
  expect((await bed.send('POST', '/flags', { key: 'stored' })).json).toMatchObject({ code: 'WRITE_UNCONFIRMED' })
})
