// @module-tag heavy

import { expect, test, vi } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'
import { createNewTestbed, createTestbed } from '../../http/testbed.ts'
import { untilTrue } from '../../support/cluster/until.ts'
import { openPage } from './open-page.ts'

test('the list of segments has all of more than a thousand', async () => {
  const node = await createTestbed()
  const segments = Array.from({ length: 1_001 }, (_, index) => ({ key: `s-${String(index).padStart(4, '0')}` }))
  await node.send('POST', '/import', { segments })
  const page = await openPage(node, '/ui/segments')
  await page.text('s-1000')
})

test('the history of a flag continues beyond the first page, and keeps the older changes after a new one', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout' })
  for (let i = 0; i <= 200; i++)
    await node.send('PATCH', `/flags/checkout?reason=change-${i}`, { enabled: i % 2 === 0 })
  const page = await openPage(node, '/ui/flags/checkout/history')
  await page.text('change-200')
  await page.click('Older changes')
  await page.text(/“change-0”/)
  await node.send('PATCH', '/flags/checkout?reason=newest', { enabled: false })
  await page.text(/“newest”.*“change-0”/)
})

/** Opens the recent changes. From then on, the flags change faster than `answer` responds to requests for `list`. */
async function openBusyPage(list: string, respond: (response: Response) => Response = (response) => response) {
  const node = await createNewTestbed()
  await node.send('POST', '/flags?reason=first', { key: 'checkout' })
  const page = await openPage(node, '/ui/now')
  await page.text('“first”')
  await page.text('0 of 0 nodes in sync')
  const send = fetch
  let [changes, looks] = [0, 0]
  async function delayed(path: string, init: RequestInit): Promise<Response> {
    const response = await send(path, init)
    if (path.endsWith('/mesh')) looks++
    if (!path.includes(`${list}?`)) return response
    // The page learns of a further change before it receives the list.
    for (let i = 0; i < 3 && fetch === delayed; i++) {
      const before = looks
      await node.send('POST', '/flags', { key: `f${changes++}` })
      await untilTrue('the page has asked for the state of the mesh', () => looks > before || fetch !== delayed)
    }
    init.signal?.throwIfAborted()
    return respond(response)
  }
  vi.stubGlobal('fetch', delayed)
  await node.send('POST', '/flags?reason=second', { key: 'search' })
  return page
}

test('recent changes appear if the flags change faster than the node answers', async () => {
  const page = await openBusyPage('/audit')
  await page.text('“second”')
})

test('an error of the recent changes appears if the flags change faster than the node answers', async () => {
  const page = await openBusyPage('/audit', () =>
    Response.json({ detail: 'The log is not readable.' }, { status: 500 }),
  )
  await page.text('The log is not readable.')
})

test('protections appear if the flags change faster than the node answers', async () => {
  const page = await openBusyPage('/protections', () =>
    Response.json({ protections: [{ environment: 'a', approvals: 1 }] }),
  )
  await page.text('Proposals')
})

test('the undo of an import says that the list shows only a part of it, and includes all namespaces', async () => {
  const node = await createPeopleTestbed()
  const flags = Array.from({ length: 205 }, (_, index) => ({ key: `f${index}` }))
  await node.as(adminKey, 'POST', '/import', { flags: [...flags, { key: 'other', namespace: 'shop' }] })
  const page = await openPage(node, '/ui/now', adminKey)
  await page.text('Import: at least 200 changes')
  await page.click('Undo import')
  await page.text('The list shows only 200 of them.')
  await page.click('Undo import')
  await page.text('Change undone')
  expect((await node.as(adminKey, 'GET', '/export')).json).toMatchObject({ flags: [] })
})

test('an applied proposal shows all of its changes', async () => {
  const node = await createPeopleTestbed()
  const flags = Array.from({ length: 205 }, (_, index) => ({
    key: `f${String(index).padStart(3, '0')}`,
    enabled: true,
  }))
  await node.as(adminKey, 'PUT', '/protections/default', { approvals: 1 })
  const { json } = await node.as(node.session('ada'), 'POST', '/import?propose=true&reason=sale', { flags })
  const { id } = json as { readonly id: string }
  expect((await node.as(node.session('bob'), 'POST', `/proposals/${id}/approve`, {})).status).toBe(200)
  const page = await openPage(node, `/ui/proposals/${id}`, adminKey)
  await page.click('More changes')
  await page.text('f000 ')
  await page.text('f204 ')
})

test('the preview of an import says how many changes it leaves out', async () => {
  const node = await createTestbed()
  const flags = Array.from({ length: 1_002 }, (_, index) => ({ key: `f${index}` }))
  const page = await openPage(node, '/ui/import')
  await page.enter('Or paste JSON or YAML', JSON.stringify({ flags }))
  await page.click('Preview changes')
  await page.text('The list shows 1,000 changes. The import makes 2 more.')
})
