import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { Agent } from 'node:http'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { AcknowledgedWrites } from '../../../scripts/chaos/acknowledged-writes.ts'
import { parseOptions } from '../../../scripts/chaos/arguments.ts'
import type { Life } from '../../../scripts/chaos/cluster.ts'
import { falsePositives } from '../../../scripts/chaos/false-positives.ts'

const main = join(import.meta.dirname, '../../../scripts/chaos/main.ts')

/** Runs the command until it exits. Ends it with the test. */
async function chaos(args: readonly string[]): Promise<{ code: number | null; out: string; err: string }> {
  const child = spawn(process.execPath, [main, ...args])
  onTestFinished(() => void child.kill('SIGTERM'))
  let [out, err] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    out += text
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    err += text
  })
  const [code] = (await once(child, 'close')) as [number | null]
  return { code, out, err }
}

function life(
  node: number,
  id: string,
  fromWallMs: number,
  toWallMs: number | null,
  log: Life['process']['log'] = [],
): Life {
  const process = { url: '', pid: 0, log, end: async () => null }
  return { node, id, process, agent: new Agent(), fromWallMs, toWallMs, pauses: 0 }
}

test('chaos rejects what it does not know, and names it', async () => {
  expect(await chaos(['--faults', 'flood'])).toMatchObject({ code: 2, err: expect.stringContaining("'flood'") })
  expect(await chaos(['--nodes', 'many'])).toMatchObject({ code: 2, err: expect.stringContaining('--nodes') })
  expect(() => parseOptions(['--nodse', '3'], 1)).toThrow('--nodse')
  expect(parseOptions(['--help'], 1)).toBeNull()
})

test('a kept flag that is gone and a beat that went back are lost writes, each counted once', () => {
  const acknowledgedWrites = new AcknowledgedWrites()
  acknowledgedWrites.keep('kept-0-2')
  acknowledgedWrites.keep('kept-0-4')
  acknowledgedWrites.beat('beat-0', 1, 100)
  acknowledgedWrites.beat('beat-0', 3, 200)
  expect(acknowledgedWrites.acknowledged).toBe(4)
  const whole = new Map<string, unknown>([
    ['kept-0-2', 'on'],
    ['kept-0-4', 'on'],
    ['beat-0', 3],
  ])
  expect(acknowledgedWrites.newlyLost(whole)).toEqual([])
  const lacking = new Map<string, unknown>([
    ['kept-0-2', 'on'],
    ['beat-0', 1],
  ])
  expect(acknowledgedWrites.newlyLost(lacking)).toEqual(['kept-0-4', 'beat-0=3'])
  expect(acknowledgedWrites.newlyLost(lacking)).toEqual([])
})

test('a response is as far behind as the oldest acknowledged write that it does not show', () => {
  const acknowledgedWrites = new AcknowledgedWrites()
  acknowledgedWrites.beat('beat-0', 1, 100)
  acknowledgedWrites.beat('beat-0', 3, 200)
  acknowledgedWrites.beat('beat-0', 5, 300)
  expect(acknowledgedWrites.behindMs('beat-0', 1, 1_000)).toBe(800)
  expect(acknowledgedWrites.behindMs('beat-0', 3, 1_000)).toBe(700)
  expect(acknowledgedWrites.behindMs('beat-0', 5, 1_000)).toBe(0)
  // A write without an acknowledgement can still exist.
  expect(acknowledgedWrites.behindMs('beat-0', 7, 1_000)).toBe(0)
})

test('a death counts when the node lived and nothing lay between it and who declared it', () => {
  const down = (member: string, atMs: number) => ({ msg: 'member down', member, time: new Date(atMs).toISOString() })
  const log = [down('b', 500), down('b', 1_500), down('b', 3_500), down('c', 500)]
  const lives = [life(0, 'a', 0, null, log), life(1, 'b', 0, 1_000), life(1, 'b', 2_000, null), life(2, 'c', 0, null)]
  const cut = { sides: [[0], [2]] as const, fromWallMs: 100, toWallMs: 600 }
  expect(falsePositives(lives, [cut])).toEqual([
    { by: 0, of: 1, atWallMs: 500 },
    { by: 0, of: 1, atWallMs: 3_500 },
  ])
  expect(falsePositives(lives, [])).toHaveLength(3)
})
