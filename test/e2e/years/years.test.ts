import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { makeDirectory } from '../../support/cluster/node-process.ts'
import { AgingMesh } from './aging-mesh.ts'

const quarters = 4 * Number(process.env.YEARS ?? 3)
const quarterDays = 91
const production = ['-e', 'production']
const patiently = { interval: 250, timeout: 120_000 }
/** The limits for each tombstone. docs/reference/performance.md has the measured costs. */
const deletionBytesMax = { disk: 300, memory: 2_000 }
/** Free pages of SQLite and of the heap. */
const slackBytes = { disk: 1e6, memory: 60e6 }

async function release(mesh: AgingMesh, key: string): Promise<void> {
  await mesh.run('create', key)
  await mesh.run('release', key, '--steps', '50', '100', '--every', '1d', '--guard', 'error', ...production, '--yes')
}

async function isOn(mesh: AgingMesh, key: string, environment: string, user = 'ann'): Promise<boolean> {
  return (await mesh.call('GET', `/flags/${key}/evaluate?environment=${environment}&user_id=${user}`)).value === true
}

/** An `apply` and a pull request. Two days of each week also have a release, whose flag stays for 60 weeks. */
async function liveDay(mesh: AgingMesh, day: number, repository: string): Promise<void> {
  mesh.time.passDays(1)
  writeFileSync(join(repository, 'banner.json'), JSON.stringify({ key: 'banner', description: `Day ${day}` }))
  await mesh.run('apply', '--file', repository, '--keep-unset', '--yes')
  const preview = `pr-${day}`
  await mesh.run('environments', 'create', preview, '--inherit')
  await mesh.run('on', 'banner', '-e', preview)
  await mesh.call('POST', `/ofrep/v1/evaluate/flags?environment=${preview}`, { context: { targetingKey: 'ann' } })
  await mesh.run('environments', 'delete', preview, '--yes')
  if (![1, 4].includes(day % 7)) return
  await release(mesh, `feature-${day}`)
  await isOn(mesh, `feature-${day}`, 'production')
  if (day > 420) await mesh.run('delete', `feature-${day - 420}`, '--yes')
}

/** Uses two flags that have not changed since the first day. */
async function checkHistory(mesh: AgingMesh, quarter: number): Promise<void> {
  const before = await mesh.run('export')
  mesh.time.passHours(2)
  const at = new Date(mesh.time.nowMs - 60_000).toISOString()
  const { version } = await mesh.call('PATCH', `/flags/changed-${quarter}`, { rolloutPercentage: 0 })
  await mesh.run('delete', `deleted-${quarter}`, '--yes')
  expect(await mesh.run('export', '--at', at)).toBe(before)
  await mesh.run('undo', String(version))
  await mesh.run('restore', `deleted-${quarter}`)
  expect(await mesh.run('export')).toBe(before)
}

async function checkGuardAndReports(mesh: AgingMesh, quarter: number): Promise<void> {
  const key = `harmful-${quarter}`
  await release(mesh, key)
  const users = Array.from({ length: 600 }, (_, i) => `user-${i}`)
  const events = []
  for (const targetingKey of users)
    if (await isOn(mesh, key, 'production', targetingKey)) events.push({ event: 'error', context: { targetingKey } })
  await mesh.call('POST', '/track?environment=production', { events })
  await expect.poll(() => mesh.run('rollouts', ...production), patiently).toContain(`${key} is stopped`)
  const usage = async () => JSON.parse(await mesh.run('usage', key, '--json'))
  await expect.poll(usage, patiently).toMatchObject({ evaluations: users.length })
  const stale = JSON.parse(await mesh.run('stale', '--json'))
  expect(stale.partial).toBeUndefined()
  expect(stale.flags).toContainEqual(expect.objectContaining({ key: 'forgotten' }))
  await mesh.run('delete', key, '--yes')
}

test('after years of use, undo, backups, guards and reports work as on the first day', {
  timeout: quarters * 300_000,
}, async () => {
  const [mesh, repository, backups] = [new AgingMesh(), makeDirectory(), makeDirectory()]
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => mesh.time.nowMs)
  onTestFinished(() => clock.mockRestore())
  await mesh.fill()
  await mesh.run('environments', 'create', 'production')
  const quiet = Array.from({ length: quarters }, (_, i) => [`changed-${i + 1}`, `deleted-${i + 1}`]).flat()
  for (const key of [...quiet, 'forgotten']) await mesh.run('create', key, '--on')

  const costs = []
  for (let quarter = 1; quarter <= quarters; quarter++) {
    for (let day = 1; day <= quarterDays; day++) await liveDay(mesh, (quarter - 1) * quarterDays + day, repository)
    await checkHistory(mesh, quarter)
    await checkGuardAndReports(mesh, quarter)
    costs.push(await mesh.measure())
    console.log(`Quarter ${quarter}: ${JSON.stringify(costs.at(-1))}`)
    await expect.poll(() => mesh.call('GET', '/mesh'), patiently).toHaveProperty('hints', [])

    // In turns, a node joins on the oldest backup, and all nodes are lost.
    const before = await mesh.run('export')
    await mesh.run('backup', join(backups, `${quarter}`))
    if (quarter % 2 === 1) await mesh.replaceWithOldCopy(join(backups, '1'))
    else await mesh.replace(3, '--restore', join(backups, `${quarter}`))
    await expect.poll(() => mesh.run('export')).toBe(before)
  }

  // From the sixth quarter, the number of flags stays the same.
  const [settled, last] = [costs[5], costs.at(-1)]
  if (!settled || !last) throw new Error('Set YEARS to at least 2.')
  const deletions = last.tombstones - settled.tombstones
  expect(last.diskBytes - settled.diskBytes).toBeLessThan(slackBytes.disk + deletions * deletionBytesMax.disk)
  expect(last.memoryBytes - settled.memoryBytes).toBeLessThan(slackBytes.memory + deletions * deletionBytesMax.memory)
})
