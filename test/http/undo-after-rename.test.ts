import { expect, test } from 'vitest'
import { createTestbed } from './testbed.ts'

async function start() {
  const bed = await createTestbed()
  async function send(...request: Parameters<typeof bed.send>) {
    const { status, json } = await bed.send(...request)
    expect(status, JSON.stringify(json)).toBeLessThan(300)
    return json as { version: string; value: boolean; entries: { kind: string; version: string }[] }
  }
  const users = Array.from({ length: 20 }, (_, user) => user)
  const served = (key: string) =>
    Promise.all(
      users.map(async (user) => (await send('GET', `/flags/${key}/evaluate?environment=qa&user_id=${user}`)).value),
    )
  const undoDeletion = async () => {
    const { entries } = await send('GET', '/audit')
    await send('POST', '/undo', { version: entries.find(({ kind }) => kind === 'environment')?.version })
  }
  await send('PUT', '/environments/qa')
  await send('POST', '/flags', { key: 'old' })
  const { version } = await send('PATCH', '/flags/old?environment=qa', { enabled: true, rolloutPercentage: 50 })
  return { bed, send, served, undoDeletion, version, before: await served('old') }
}

test.each(['undo', 'rollback', 'undo of a deleted environment'])(
  '%s after a rename serves the earlier values under both keys',
  async (way) => {
    const { send, served, undoDeletion, version, before } = await start()
    const changed = way.includes('environment')
      ? await send('DELETE', '/environments/qa')
      : await send('PATCH', '/flags/old?environment=qa', { rolloutPercentage: 100 })
    await send('POST', '/flags/old/rename', { to: 'new' })
    expect(await served('new')).not.toEqual(before)
    if (way === 'undo') await send('POST', '/undo', { version: changed.version })
    else if (way === 'rollback') await send('POST', '/flags/old/rollback', { version })
    else await undoDeletion()
    expect([await served('old'), await served('new')]).toEqual([before, before])
  },
)

test('an undo restores a deleted environment in which no flag had settings', async () => {
  const { bed, send, undoDeletion } = await start()
  await send('PUT', '/environments/pr?inherit=true')
  await send('DELETE', '/environments/pr')
  await undoDeletion()
  expect(bed.catalog.ruleset.environment('default', 'pr')).toBe('pr')
})

test.each(['undo', 'rename'])("going back by %s does not spread default's kill switch to production", async (way) => {
  const { send } = await createTestbed()
  const environments = { production: { enabled: true } }
  await send('POST', '/flags', { key: 'old', enabled: true, rolloutPercentage: 40, environments })
  const stopped = await send('PATCH', '/flags/old?environment=default&hold=true', { enabled: false })
  const { headers } = await send('POST', '/flags/old/rename', { to: 'new' })
  if (way === 'undo') await send('POST', '/undo', { version: headers['flags-write'] })
  else await send('POST', '/flags/new/rename', { to: 'old' })
  const { fallthrough } = stopped.json as { fallthrough: object }
  expect((await send('GET', '/flags/old')).json).toMatchObject({ enabled: false, fallthrough, environments })
})
