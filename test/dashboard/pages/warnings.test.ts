// @module-tag heavy

import { expect, test, vi } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

/** Fails if the page repeats warnings that the screen shows itself. */
function expectNoToast(): void {
  expect(document.body.textContent).not.toContain('Saved with warnings')
}

test('a change with one click says what is probably wrong with the result', async () => {
  const node = await createTestbed()
  const rule = { if: { any: [] }, serve: { variation: 'on' } }
  await node.send('POST', '/flags', { key: 'checkout', rules: [rule] })
  await node.send('PATCH', '/flags/checkout', { rules: null })
  const page = await openPage(node, '/ui/flags/checkout/history')
  await page.click('Undo', 0)
  await page.text(/Saved with warnings\. .*never matches, so the rule has no effect.*Change undone: checkout/)
})

test('the preview of an import names a mistake that many flags have once', async () => {
  const node = await createTestbed()
  await node.send('PUT', '/environments/production')
  const page = await openPage(node, '/ui/import')
  const flags = ['a', 'b', 'c'].map((key) => ({ key, enabled: true }))
  await page.enter('Or paste JSON or YAML', JSON.stringify({ flags }))
  await page.click('Preview changes')
  await page.text(/stays off, because new flags start off there\. The same applies to the flag .*, the flag /)
  expectNoToast()
})

test('a new API key for an unknown environment has a warning next to its secret', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout', environments: { production: {} } })
  const page = await openPage(node, '/ui/keys')
  await page.click('Create API key')
  await page.enter('Name', 'shop')
  await page.enter('Environments', 'prodction')
  await page.click('Create API key')
  await page.text(/No flag has the environment prodction, so the key receives the settings of default/)
  expectNoToast()
})

test('the protection of an environment names other namespaces that it does not apply to', async () => {
  const node = await createPeopleTestbed()
  for (const space of ['default', 'shop'])
    await node.as(adminKey, 'POST', `/flags?namespace=${space}`, { key: 'a', environments: { production: {} } })
  const page = await openPage(node, '/ui/environments', adminKey)
  await page.enter('Approval for production', '1')
  await page.text(/This applies to the namespace default, and not to production in shop/)
  expectNoToast()
})

test('an export with a restricted API key says what it lacks', async () => {
  const node = await createGuardedTestbed()
  const key = await node.makeKey({ role: 'write', environments: ['qa'] })
  await node.as(adminKey, 'POST', '/flags', { key: 'checkout' })
  const page = await openPage(node, '/ui/flags', key)
  await page.text('checkout')
  vi.stubGlobal('URL', Object.assign(URL, { createObjectURL: () => 'blob:1', revokeObjectURL: () => {} }))
  await page.click('Export')
  await page.text(/flags-default\.json is downloaded\. The export contains only the environments qa of the API key/)
})

test('all warnings of a write are visible', async () => {
  const node = await createTestbed()
  const rule = { if: { any: [] }, serve: { variation: 'on' } }
  await node.send('POST', '/flags', { key: 'checkout', rules: [rule, rule, rule, rule, rule] })
  await node.send('PATCH', '/flags/checkout', { rules: null })
  const page = await openPage(node, '/ui/flags/checkout/history')
  await page.click('Undo', 0)
  await page.text(/never matches.*never matches.*never matches.*2 more warnings/)
})
