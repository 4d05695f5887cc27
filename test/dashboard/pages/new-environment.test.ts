// @module-tag heavy

import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

test('flags are off in a created environment, which can be deleted', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'a', enabled: true })
  const page = await openPage(node, '/ui/environments')
  await page.click('New environment')
  await page.enter('Name', 'qa')
  // The first one is in the dialog.
  await page.click('Create environment')
  await page.text('Created qa')
  const flag = (await node.send('GET', '/flags/a')).json
  expect(flag).toMatchObject({ enabled: true, environments: { qa: { enabled: false } } })
  await page.click('Delete qa…')
  await page.text('This turns a on or off for them.')
  await page.click('Delete')
  await page.text('Deleted qa')
  expect((await node.send('GET', '/flags/a')).json).not.toHaveProperty('environments')
})

test('an environment for a pull request changes no flag', async () => {
  const node = await createTestbed()
  const { json: flag } = await node.send('POST', '/flags', { key: 'a', enabled: true })
  const page = await openPage(node, '/ui/environments')
  await page.click('New environment')
  await page.enter('Name', 'pr-1')
  await page.enter('Start with', 'inherit all')
  await page.click('Create environment')
  await page.text('Created pr-1')
  expect((await node.send('GET', '/flags/a')).json).toEqual(flag)
  expect((await node.send('GET', '/environments')).json).toMatchObject({
    environments: [{}, { name: 'pr-1', startsOff: false }],
  })
})

test('the dialog to delete an environment names the flags whose percentages change', async () => {
  const node = await createTestbed()
  const production = { enabled: true, fallthrough: { variation: 'off' } }
  await node.send('POST', '/flags', { key: 'a', enabled: true, environments: { production } })
  const page = await openPage(node, '/ui/environments')
  await page.click('Delete production…')
  await page.text('This changes the rules or percentages of a.')
})
