import { expect, onTestFinished } from 'vitest'
import { ask } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { startFakePrometheus } from '../../support/fake-prometheus.ts'
import { accessibilityFaults, startBrowser, whyNoBrowser } from '../../support/page/browser.ts'
import { testWith } from '../../support/test-with.ts'

testWith('Chromium', !whyNoBrowser)('the Release dialog previews a metric, and the release charts it', async () => {
  const prometheus = await startFakePrometheus()
  const args = ['--multicast', 'off', '--prometheus-url', prometheus.url]
  const node = await startNode({ dataDir: makeDirectory(), cluster: uniqueCluster(), args })
  await ask(node, 'POST', '/flags', { key: 'pay' })
  const browser = await startBrowser()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  const button = (name: string) => page.getByRole('button', { name }).first()
  const condition = page.getByLabel('Stop if a Prometheus query')

  await page.goto(`${node.url}/ui/flags/pay`)
  await button('Release…').click()
  expect(await page.getByLabel('Guard event').inputValue()).toBe('error')
  await condition.fill('errors > 0.001')
  await page.getByText('already past its limit').waitFor()
  expect(await button('Start release').isDisabled()).toBe(true)
  expect(await page.getByLabel('Guard event').inputValue()).toBe('')
  expect(await page.getByLabel('By more than').count()).toBe(0)
  expect(await page.getByLabel('Each step also waits for').inputValue()).toBe('0')
  await page.setViewportSize({ width: 1_440, height: 900 })
  expect((await button('Start release').boundingBox())?.y).toBeLessThan(860)
  expect(await accessibilityFaults(page)).toEqual([])

  await condition.fill('errors\n  >= 2e-2')
  await button('Start release').click()
  await page.getByRole('region', { name: 'Release', exact: true }).getByText('Stop if >= 0.02').waitFor()
  await page.goto(`${node.url}/ui/rollouts`)
  await page.getByText('errors >= 0.02').waitFor()
  await page.goto(`${node.url}/ui/flags/pay`)
  await ask(node, 'POST', '/flags/pay/rollout', { percentage: 5 })
  await button('Resume…').click()
  expect(await condition.inputValue()).toBe('errors >= 0.02')
  await page.goto(`${node.url}/ui/rollouts/pay`)
  await page.getByText('Stop if >= 0.02').waitFor()
  const writes = node.log.filter(({ msg }) => msg === 'write').map(({ url }) => url)
  expect(writes.join()).toMatch(/^(?!.*preview).*pay\/rollout/)
})
