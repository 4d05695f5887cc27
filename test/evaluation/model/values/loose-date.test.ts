import { expect, onTestFinished, test, vi } from 'vitest'
import { parseLooseDate } from '../../../../src/evaluation/model/values/loose-date.ts'
import { createTestbed } from '../../../http/testbed.ts'

function moveTo(zone: string): void {
  vi.stubEnv('TZ', zone)
  onTestFinished(() => void vi.unstubAllEnvs())
}

test.each([
  ['2031-03-03T10:00:00', '2031-03-03T10:00:00Z'],
  ['2031-03-03T10:00:00.5', '2031-03-03T10:00:00.500Z'],
  ['2031-03-03 10:00', '2031-03-03T10:00:00Z'],
  ['March 3, 2031 10:00 PM', '2031-03-03T22:00:00Z'],
  ['2031/03/03', '2031-03-03T00:00:00Z'],
  ['2031-03-03', '2031-03-03T00:00:00Z'],
  ['2031-03-03T10:00:00+02:00', '2031-03-03T08:00:00Z'],
  ['2031-03-03 10:00 -0200', '2031-03-03T12:00:00Z'],
  ['Mon, 03 Mar 2031 10:00:00 GMT+0200', '2031-03-03T08:00:00Z'],
  ['March 3, 2031 10:00 EST', '2031-03-03T15:00:00Z'],
])('the date %s means %s also in Tokyo', (text, instant) => {
  moveTo('Asia/Tokyo')
  expect(parseLooseDate(text)).toBe(Date.parse(instant))
})

test('an imported time without a zone means UTC for the node and for SDKs, with a warning', async () => {
  moveTo('Asia/Tokyo')
  const { send } = await createTestbed()
  const soon = new Date(Date.now() + 7_200_000).toISOString().slice(0, 19)
  const constraints = [{ contextName: 'currentTime', operator: 'DATE_AFTER', value: soon }]
  const features = [{ name: 'sale', enabled: true, strategies: [{ name: 'default', constraints }] }]
  expect((await send('POST', '/import', { version: 2, features })).text).toContain('TIME_WITHOUT_ZONE')
  expect((await send('GET', '/flags/sale/evaluate?user_id=u')).json).toMatchObject({ value: false })
  expect((await send('GET', '/api/client/features')).text).toContain(`${soon}.000Z`)
})
