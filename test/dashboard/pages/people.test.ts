// @module-tag heavy

import { expect, test } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'
import { openPage } from './open-page.ts'

test('administrators are warned before they remove their own access, and the login names the reason', async () => {
  const node = await createPeopleTestbed()
  const page = await openPage(node, '/ui/people', node.session('eve', ['admins']))
  await page.click('Remove Group staff')
  await page.text('People without other access lose it immediately.')
  await page.click('Cancel')
  await page.click('Remove Group admins')
  await page.text('You lose your own access with this change.')
  await page.click('Remove my access')
  await page.text('Your account has no access to this cluster. Ask an administrator.')
})

test('only changes of flags and segments have an Undo button', async () => {
  const node = await createPeopleTestbed()
  await node.as(adminKey, 'POST', '/flags', { key: 'checkout' })
  await node.as(adminKey, 'PATCH', '/flags/checkout', { enabled: true })
  const page = await openPage(node, '/ui/now', adminKey)
  await page.text('Access granted: groups = staff, write')
  await page.text('checkout created')
  expect(page.buttons().filter((label) => label === 'Undo')).toHaveLength(1)
})

test('administrators see who has signed in, through which access, and end their sessions', async () => {
  const node = await createPeopleTestbed()
  const ada = node.session('ada', ['staff'])
  await node.as(ada, 'GET', '/whoami')
  const page = await openPage(node, '/ui/people', node.session('eve', ['admins']))
  await page.text(/ada.*write.*through group staff/)
  await page.text(/eve.*admin.*through group admins/)
  await page.click('End session ada')
  await page.click('End session')
  await page.text('Ended all sessions for ada')
  expect((await node.as(ada, 'GET', '/whoami')).status).toBe(401)
})

test('access to a misspelled environment gets a warning', async () => {
  const node = await createPeopleTestbed()
  const page = await openPage(node, '/ui/people', node.session('eve', ['admins']))
  await page.click('Grant access')
  await page.enter('Group', 'platform')
  await page.enter('Environments (comma-separated, empty for all)', 'prodction')
  await page.click('Grant access')
  await page.text('Saved with warnings. No flag has the environment prodction: check the spelling')
})

test('the list of API keys names those whose changes need no approval', async () => {
  const node = await createPeopleTestbed()
  await node.as(adminKey, 'POST', '/keys', { name: 'pipeline', role: 'write', reviewed: true })
  const page = await openPage(node, '/ui/keys', adminKey)
  await page.text(/pipeline\s*write, without approval/)
})
