import { expect, test } from 'vitest'
import { createTestbed } from '../testbed.ts'

const serve = { variation: 'on' }

test('no format of another server contains a flag with hours, relative dates or several attributes', async () => {
  const { send } = await createTestbed()
  const weights = [
    { variation: 'on', weight: 5_000 },
    { variation: 'off', weight: 5_000 },
  ]
  const flags = {
    attributes: { fallthrough: { rollout: { bucketBy: ['userId', 'deviceId'], weights } } },
    dates: { rules: [{ if: { attribute: 'signedUp', op: 'after', values: ['-30d'] }, serve }] },
    hours: { rules: [{ if: { during: { from: '09:00' } }, serve }] },
  }
  const off = { enabled: true, fallthrough: { variation: 'off' } }
  for (const [key, properties] of Object.entries(flags)) await send('POST', '/flags', { key, ...off, ...properties })
  const { omitted } = (await send('GET', '/export/omitted')).json as {
    omitted: { key: string; format: string; reason: string }[]
  }
  const formats = Object.entries(Object.groupBy(omitted, ({ format }) => format))
  expect(formats.map(([name, missing = []]) => [name, missing.map(({ key }) => key).sort()])).toEqual(
    ['flagd', 'goff', 'launchdarkly', 'unleash'].map((name) => [name, ['attributes', 'dates', 'hours']]),
  )
  const ofHours = omitted.filter(({ key }) => key === 'hours').map(({ reason }) => reason)
  expect(new Set(ofHours)).toEqual(new Set(['it has weekly hours']))
})
