import { expect, test } from 'vitest'
import { livePeer, loneNode } from '../support/in-memory/node-view.ts'
import { createTestbed } from './testbed.ts'

test('DELETE /mesh/members removes dead members, and explains why others stay', async () => {
  const members = [livePeer({ id: 'aa' }), livePeer({ id: 'dd', state: 'dead' }), livePeer({ id: 'bb', state: 'left' })]
  const forget = (id: string) => {
    const i = members.findIndex((member) => member.id === id && member.state === 'dead')
    return i >= 0 && members.splice(i, 1).length > 0
  }
  const { send } = await createTestbed({}, { node: loneNode({ members: () => members, forget }) })
  expect((await send('DELETE', '/mesh/members/dd')).status).toBe(204)
  expect((await send('GET', '/mesh')).json).toMatchObject({ members: [{ id: 'aa' }, { id: 'bb' }] })
  expect(await send('DELETE', '/mesh/members/dd')).toMatchObject({ status: 404, json: { code: 'NOT_FOUND' } })
  expect(await send('DELETE', '/mesh/members/aa')).toMatchObject({
    status: 422,
    json: { errors: [{ path: 'id', message: expect.stringContaining('alive') }] },
  })
  expect(await send('DELETE', '/mesh/members/bb')).toMatchObject({
    status: 422,
    json: { detail: expect.stringContaining('has already left the cluster') },
  })
})
