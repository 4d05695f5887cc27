import { expect, test } from 'vitest'
import { networkOf } from './network-of.ts'

test('a member answers a question, also if datagrams are lost', async (context) => {
  const net = networkOf(context)
  const [a, b] = await net.startJoined(2)
  b!.mesh.questions.answerer = async (question) => ({ heard: question })
  net.lossRatio = 0.2
  const questions = Array.from({ length: 20 }, (_, number) => ({ number }))
  const responses = await Promise.all(questions.map((question) => a!.mesh.questions.ask(b!.mesh.address, question)))
  expect(net.lost).toBeGreaterThan(0)
  expect(responses.filter((response) => response !== undefined).length).toBeGreaterThan(15)
  for (const [i, response] of responses.entries())
    expect([undefined, { heard: { number: i } }]).toContainEqual(response)
})

test('a member that does not know the question is silent, like one behind a partition', async (context) => {
  const net = networkOf(context)
  const [a, b] = await net.startJoined(2)
  b!.mesh.questions.answerer = async () => undefined
  const unknown = a!.mesh.questions.ask(b!.mesh.address, {})
  const unconnected = b!.mesh.questions.ask(a!.mesh.address, {})
  expect(await Promise.all([unknown, unconnected])).toEqual([undefined, undefined])
})
