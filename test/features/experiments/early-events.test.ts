import { expect, test } from 'vitest'
import { ArrivedEvents } from '../../../src/features/experiments/model/arrived-events.ts'

test("only a watched event's first arrival is published early", () => {
  const [node, peer] = [new ArrivedEvents('a'), new ArrivedEvents('b')]
  node.note('shop', 'production', 'click', 0)
  expect(node.flushEarly()).toEqual([])
  node.note('shop', 'production', 'error', 0, true)
  for (const { key, value } of node.flushEarly()) peer.take(key, value)
  expect(peer.has('shop', 'production', 'error')).toBe(true)
  node.note('shop', 'production', 'error', 86_400_000, true)
  expect(node.flushEarly()).toEqual([])
})
