import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { createTestbed } from './testbed.ts'

interface Operation {
  readonly parameters?: readonly { readonly name: string }[]
}

async function listRoutes() {
  const bed = await createTestbed()
  const { paths } = (await bed.send('GET', '/openapi.json')).json as {
    paths: Record<string, Record<string, Operation>>
  }
  const routes = Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([method, operation]) => ({ ...operation, method: method.toUpperCase(), path })),
  )
  return { ...bed, routes }
}

test('a starting node answers only requests about itself', heavy, async () => {
  const { send, node, routes } = await listRoutes()
  node.ready = 'waiting for discovery'
  const answered: string[] = []
  for (const { method, path } of routes) {
    const { status } = await send(method as 'GET', path.replaceAll(/\{\w+\}/g, 'x'))
    if (status !== 503) answered.push(`${method} ${path}`)
  }
  expect(answered.sort()).toMatchInlineSnapshot(`
    [
      "DELETE /mesh/members/{id}",
      "GET /docs",
      "GET /docs/{asset}",
      "GET /health/live",
      "GET /internal-backstage/health",
      "GET /mesh",
      "GET /metrics",
      "GET /openapi.json",
      "GET /schema/flag.json",
      "GET /sign-in",
      "GET /whoami",
    ]
  `)
})

test('every route that changes stored data takes turns, except for alerts', async () => {
  const { routes } = await listRoutes()
  // A restore takes a turn too, but has no `ack`, because it always waits for all nodes.
  const others = routes.filter(
    ({ method, parameters = [] }) => method !== 'GET' && !parameters.some(({ name }) => name === 'ack'),
  )
  expect(others.map(({ method, path }) => `${method} ${path}`).sort()).toMatchInlineSnapshot(`
    [
      "DELETE /mesh/members/{id}",
      "POST /alerts/{secret}",
      "POST /edge/validate",
      "POST /evaluate",
      "POST /evaluate/batch",
      "POST /guards/preview",
      "POST /hooks/{id}/deliveries/{message}/again",
      "POST /hooks/{id}/test",
      "POST /ofrep/v1/evaluate/flags",
      "POST /ofrep/v1/evaluate/flags/{key}",
      "POST /restore",
      "POST /sign-in/begin",
      "POST /sign-in/device",
      "POST /sign-in/device/finish",
      "POST /sign-in/finish",
      "POST /sign-in/renew",
      "POST /stream",
      "POST /stream/results",
      "POST /track",
      "POST /usage",
      "POST /whatif",
    ]
  `)
})
