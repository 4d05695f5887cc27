import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openUptimeFile } from '../../src/node/recovery/uptime-file.ts'
import { OriginalFile } from '../../src/storage/original-file.ts'
import { makeDirectory } from '../support/cluster/node-process.ts'

const dayMs = 86_400_000
const at = (wallMs: number) => () => ({ wallMs, monotonicMs: 0 })

test.each([
  { name: 'a restart', storedWallMs: dayMs, outages: [[dayMs, 3 * dayMs]] },
  { name: 'a copy', storedWallMs: dayMs, isCopy: true, outages: [[dayMs, 3 * dayMs]] },
  { name: 'a lost database', storedWallMs: 0, outages: [] },
  { name: 'a run of an earlier release', storedWallMs: 2.5 * dayMs, outages: [[2.5 * dayMs, 3 * dayMs]] },
])('the outages known after $name', async ({ storedWallMs, isCopy, outages }) => {
  const [original, copy] = [makeDirectory(), makeDirectory()]
  const before = await openUptimeFile(original, { storedWallMs: 0, wasClosed: true }, at(dayMs))
  before.uptime.startServing(0)
  await before.close()
  cpSync(original, copy, { recursive: true })
  const after = await openUptimeFile(isCopy ? copy : original, { storedWallMs, wasClosed: true }, at(3 * dayMs))
  await after.close()
  expect(after.uptime.outages(3 * dayMs)).toEqual(outages)
})

test.each([
  { name: 'a graceful shutdown', wasClosed: true, nowMs: 1.5 * dayMs, outages: [[dayMs, 1.5 * dayMs]] },
  { name: 'a crash, whose time is unknown', wasClosed: false, nowMs: 1.5 * dayMs, outages: [] },
  { name: 'a week on a shelf', wasClosed: true, nowMs: 8 * dayMs, outages: [[dayMs, 8 * dayMs]] },
])('the outages of a copied 0.5.0 directory after $name', async ({ wasClosed, nowMs, outages }) => {
  const file = await openUptimeFile(makeDirectory(), { storedWallMs: dayMs, wasClosed }, at(nowMs))
  await file.close()
  expect(file.uptime.outages(nowMs)).toEqual(outages)
})

test("reads a prerelease's file", async () => {
  const dataDir = makeDirectory()
  await new OriginalFile(join(dataDir, 'flags.uptime')).write(JSON.stringify([2 * dayMs, [0, 2 * dayMs]]))
  const file = await openUptimeFile(dataDir, { storedWallMs: dayMs, wasClosed: false }, at(3 * dayMs))
  await file.close()
  expect(file.uptime.outages(3 * dayMs)).toEqual([[2 * dayMs, 3 * dayMs]])
})
