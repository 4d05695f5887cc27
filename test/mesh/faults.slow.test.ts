// @module-tag heavy
import { expect, test } from 'vitest'
import { seen, untilAllSee } from '../support/cluster/loopback-network.ts'
import { untilTrue } from '../support/cluster/until.ts'
import { networkOf } from './network-of.ts'

test.concurrent('a crash is noticed by all, and leaves a lone survivor isolated', async (context) => {
  const net = networkOf(context)
  const [a, b] = await net.startJoined(2)
  expect(a!.mesh.isolated()).toBe(false)
  await net.kill(b!)
  await untilTrue('dead', () => seen(a!, b!) === 'dead')
  expect(a!.events.at(-1)?.type).toBe('down')
  expect(a!.mesh.isolated()).toBe(true)
})

test.concurrent('a restarted node with a new identity replaces the old member at its address', async (context) => {
  const net = networkOf(context)
  const [a, b, c] = await net.startJoined(3)
  const port = Number(b!.mesh.address.split(':')[1])
  await net.kill(b!)
  expect([seen(a!, b!), seen(c!, b!)]).not.toContain('dead')
  const again = await net.start({ port })
  again.mesh.membership.join([a!.mesh.address])
  const known = (node: typeof a) => node!.mesh.membership.members().find((m) => m.address === again.mesh.address)
  await untilTrue('the new identity is known', () => [a, c].every((node) => known(node)?.id === again.options.nodeId))
  await untilAllSee([a!, c!, again], 'alive')
  expect(a!.events.slice(-2)).toEqual([
    { type: 'down', address: b!.mesh.address, id: b!.options.nodeId },
    { type: 'up', address: b!.mesh.address, id: again.options.nodeId },
  ])
})

test.concurrent('a node that restarts after it was declared dead comes back', async (context) => {
  const net = networkOf(context)
  const [a, b, c] = await net.startJoined(3)
  await net.kill(b!)
  await untilTrue('dead', () => seen(a!, b!) === 'dead' && seen(c!, b!) === 'dead')
  const again = await net.start({ port: Number(b!.mesh.address.split(':')[1]), nodeId: b!.options.nodeId })
  again.mesh.membership.join([c!.mesh.address])
  await untilAllSee([a!, c!, again], 'alive')
})

test.concurrent('a dead member that is forgotten at one node is gone from all lists, and comes back if it runs', async (context) => {
  const net = networkOf(context)
  const [a, b, c] = await net.startJoined(3)
  expect(a!.mesh.forget(b!.options.nodeId)).toBe(false)
  await net.kill(b!)
  await untilTrue('dead', () => seen(a!, b!) === 'dead' && seen(c!, b!) === 'dead')
  expect(a!.mesh.forget(b!.options.nodeId)).toBe(true)
  expect(seen(a!, b!)).toBeUndefined()
  await untilTrue('the other node has forgotten it', () => seen(c!, b!) === undefined)
  await net.kill(c!)
  await untilTrue('dead', () => seen(a!, c!) === 'dead')
  expect(a!.mesh.isolated()).toBe(true)
  a!.mesh.forget(c!.options.nodeId)
  expect(a!.mesh.isolated()).toBe(false)
  const again = await net.start({ port: Number(b!.mesh.address.split(':')[1]), nodeId: b!.options.nodeId })
  again.mesh.membership.join([a!.mesh.address])
  await untilAllSee([a!, again], 'alive')
})

test.concurrent('two halves that declared each other dead merge after the partition, and remove no members', async (context) => {
  const net = networkOf(context)
  const nodes = await net.startJoined(6)
  const left = new Set(nodes.slice(0, 3).map(({ mesh }) => mesh.address))
  net.cut = (from, to) => left.has(from) !== left.has(to)
  const halves = [nodes.slice(0, 3), nodes.slice(3)]
  const apart = (mine: typeof nodes, theirs: typeof nodes) =>
    mine.every((node) => theirs.every((peer) => seen(node, peer) === 'dead'))
  await untilTrue('both halves are alone', () => apart(halves[0]!, halves[1]!) && apart(halves[1]!, halves[0]!))
  expect(net.lost).toBeGreaterThan(0)
  for (const half of halves) await untilAllSee(half, 'alive')
  for (const { events } of nodes) events.length = 0
  net.cut = () => false
  await untilAllSee(nodes, 'alive')
  for (const { events } of nodes) expect(events.map(({ type }) => type)).toEqual(['up', 'up', 'up'])
})
