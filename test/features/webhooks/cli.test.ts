import { expect, test } from 'vitest'
import { startFakeNode } from '../../cli/fake-node.ts'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'

const url = 'https://chat.example/services/token'

test('webhooks are added, listed, tested and removed, and their secrets appear once', async () => {
  const { run } = await createMeshToAsk()
  const added = await run('webhooks', 'add', url, '--event', 'flag.changed', 'guard.fired')
  expect(added).toMatchObject({ code: 0, out: expect.stringMatching(/^whsec_\S+\n$/) })
  const listed = await run('webhooks', 'list')
  expect(listed.out).toMatch(/^ID .*\n\w{16} +https:\/\/chat\.example\/\*\*\* +flag\.changed,guard\.fired +active /)
  const [{ id }] = JSON.parse((await run('webhooks', 'list', '--json')).out).hooks
  expect(added.err).toContain(id)
  const tested = await run('webhooks', 'test', id)
  expect(tested.out).toBe('The receiver responded with 200.\n')
  const removed = await run('webhooks', 'remove', id)
  expect(removed.out).toBe(`Removed ${id}.\n`)
  for (const { out, err } of [listed, tested, removed, await run('audit', '--json')]) {
    expect(out + err).not.toContain(added.out.trim())
    expect(out + err).not.toContain('token')
  }
  for (const verb of ['test', 'remove'])
    expect(await run('webhooks', verb, id)).toMatchObject({ code: 1, err: expect.stringContaining('no webhook') })
  expect(await run('webhooks', 'add', url, '--event', 'flag')).toMatchObject({ code: 2 })
})

test('a failed test message is an error, also with JSON output', async () => {
  const { run, env } = await createMeshToAsk()
  env.FLAGS_URL = (await startFakeNode(200, { delivered: false, status: 500 })).url
  const err = 'The receiver responded with 500.\n'
  expect(await run('webhooks', 'test', 'a')).toEqual({ code: 1, out: '', err })
  expect(await run('webhooks', 'test', 'a', '--json')).toEqual({
    code: 1,
    out: '{"delivered":false,"status":500}\n',
    err,
  })
})

test('deliveries lists the last messages with their responses, and resend sends one again', async () => {
  const { run, env } = await createMeshToAsk()
  const deliveries = [{ id: 'm1', type: 'flag.changed', key: 'f', at: 'then', delivered: false, answer: '500' }]
  env.FLAGS_URL = (await startFakeNode(200, { deliveries })).url
  expect((await run('webhooks', 'deliveries', 'a')).out).toMatch(/^ID .*\nm1 +then +flag\.changed +f +500 *\n$/)
  env.FLAGS_URL = (await startFakeNode(200, { delivered: true, status: 204 })).url
  expect((await run('webhooks', 'resend', 'a', 'm1')).out).toBe('The receiver responded with 204.\n')
})

test('a second webhook for a URL is added with a warning if the receiver then gets messages twice', async () => {
  const { run } = await createMeshToAsk()
  const { id } = JSON.parse((await run('webhooks', 'add', url, '--json')).out)
  expect((await run('webhooks', 'add', url, '--event', 'segment.changed')).err).not.toContain('warning')
  expect((await run('webhooks', 'add', `${url}2`)).err).not.toContain('warning')
  const again = await run('webhooks', 'add', url.replace('chat', 'CHAT'), '--event', 'flag.changed', 'guard.fired')
  expect(again).toMatchObject({ code: 0, out: expect.stringMatching(/^whsec_\S+\n$/) })
  expect(again.err).toContain(`warning: the webhook ${id} already sends flag.changed to this URL`)
  expect(again.err).not.toContain('token')
})
