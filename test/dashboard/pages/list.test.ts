// @module-tag heavy

import { expect, test, vi } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

test('the list shows its placeholder until the first rows, and never an empty table', async () => {
  const node = await createTestbed()
  const flags = Array.from({ length: 200 }, (_, index) => ({ key: `flag-${index}` }))
  await node.send('POST', '/import', { flags })
  const page = await openPage(node, '/ui/flags')
  const seen = new Set<string>()
  const look = () => {
    const table = document.querySelector('table.flags')
    if (table) seen.add(table.querySelector('tbody a') ? 'rows' : 'empty table')
    if (/updated\. Refresh/.test(document.body.textContent ?? '')) seen.add('outdated')
  }
  const { MutationObserver } = document.defaultView as unknown as typeof globalThis
  new MutationObserver(look).observe(document.body, { childList: true, subtree: true, characterData: true })
  await page.text('200 flags')
  await page.text('flag-0')
  look()
  expect([...seen]).toEqual(['rows'])
})

test('the list loads before its details, which the page requests once', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout', environments: { staging: {}, production: {} } })
  const requests: string[] = []
  const count = (path: string) => requests.filter((one) => one === path).length
  node.app.server.on('request', ({ url = '' }) => requests.push(url.replace(/^\/api\/v1|\?.*/g, '')))
  const page = await openPage(node, '/ui/flags')
  await page.text('checkout')
  await expect.poll(() => count('/usage') + count('/reports/stale')).toBe(2)
  expect([count('/flag-stream'), count('/usage')]).toEqual([1, 1])
  expect(requests.indexOf('/flag-stream')).toBeLessThan(requests.indexOf('/usage'))
})

test('Enter and the down arrow key lead from the filter to the first row', async () => {
  const node = await createTestbed()
  await node.send('POST', '/import', { flags: [{ key: 'checkout' }, { key: 'search' }] })
  const page = await openPage(node, '/ui/flags')
  await page.text('2 flags')
  for (const key of ['Enter', 'ArrowDown']) {
    await page.enter('Filter by key', 'check')
    await page.text('1 of 2 flags')
    page.press('#filter', key)
    expect(document.activeElement?.getAttribute('href')).toMatch(/flags\/checkout/)
  }
})

test('the browser keeps the selected columns, also while others create environments', async () => {
  const node = await createTestbed()
  const names = ['dev', 'qa', 'staging', 'staging-us', 'production']
  const environments = Object.fromEntries(names.map((name) => [name, { enabled: true }]))
  await node.send('POST', '/flags', { key: 'checkout', environments })
  const page = await openPage(node, '/ui/flags?env=staging')
  const columns = () => [...document.querySelectorAll('.envhead')].map((head) => head.textContent)
  await page.text(/Columns \+3/)
  expect(columns()).toEqual(['staging', 'staging-us', 'production'])
  await page.click('staging-us')
  await page.click('qa')
  await expect.poll(columns).toEqual(['qa', 'staging', 'production'])
  await node.send('PATCH', '/flags/checkout', { environments: { 'staging-eu': { enabled: false } } })
  await page.text(/Columns \+4/)
  expect(columns()).toEqual(['qa', 'staging', 'production'])
  expect(localStorage.getItem('flags.columns')).toBe('qa,staging,production')
})

test('a row shows the description after the key, and the full name of the author as a tooltip', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout', description: 'The one-page checkout', tags: ['web'] })
  const page = await openPage(node, '/ui/flags')
  await page.text(/checkout ?The one-page checkout/)
  expect(document.querySelector('td[title=anonymous]')?.textContent).toContain('anonymous')
})

test('times have their time zone', async () => {
  vi.stubEnv('TZ', 'Europe/Berlin')
  const { formatExactTime } = await import('../../../src/dashboard/components/format.ts')
  expect(formatExactTime('2026-12-24T20:40:00Z')).toBe('24 Dec 2026, 21:40 CET')
  expect(formatExactTime('2099-07-24T20:40:00Z')).toBe('24 Jul 2099, 22:40 CEST')
})
