import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { openPage } from './open-page.ts'

const labels = (selector: string) => [...document.querySelectorAll(selector)].map(({ textContent }) => textContent)

test('the tabs and screens of features lie between those of the core', async () => {
  const node = await createGuardedTestbed()
  await node.as(adminKey, 'POST', '/flags', { key: 'checkout' })
  const page = await openPage(node, '/ui/flags/checkout/usage', adminKey)
  await page.text(/No evaluations in/)
  expect(labels('.tabs a')).toEqual(['Targeting', 'Playground', 'Code', 'History', 'Usage', 'Experiment', 'JSON'])
  expect(labels('.side a .lbl').join(', ')).toBe(
    'Flags, Rollouts, User, Recent changes, Segments, Environments, Stale flags, API keys, People, Webhooks, Import, Cluster',
  )
  await expect.poll(() => document.title).toMatch(/^checkout · Usage · /)
})

test('the title of the browser tab names the screen of a feature', async () => {
  await openPage(await createGuardedTestbed(), '/ui/webhooks', adminKey)
  await expect.poll(() => document.title).toBe('Webhooks · Flags')
})
