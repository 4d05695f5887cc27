import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { importBytesMax } from '../../src/base/limits.ts'
import { createTestbed } from './testbed.ts'

const shop = JSON.parse(readFileSync(new URL('../support/data/shop.flags.json', import.meta.url), 'utf8')) as {
  flags: { key: string }[]
}

test('what is exported from one node can be imported into another, and answers the same', async () => {
  const first = await createTestbed()
  const imported = await first.send('POST', '/api/v1/import', shop)
  expect(imported.status).toBe(200)
  expect(imported.json).toMatchObject({ flags: { created: shop.flags.length, updated: 0, unchanged: 0, deleted: 0 } })
  await first.send('POST', '/segments?namespace=other', { key: 's', included: ['u'] })
  const document = (await first.send('GET', '/export')).json
  const second = await createTestbed()
  expect((await second.send('POST', '/import', document)).status).toBe(200)
  expect((await second.send('GET', '/export')).json).toEqual(document)
  for (const { key } of shop.flags) {
    const body = { flagKey: key, context: { targetingKey: 'u' } }
    const [one, other] = [await first.send('POST', '/evaluate', body), await second.send('POST', '/evaluate', body)]
    expect({ ...(other.json as object), version: '' }).toEqual({ ...(one.json as object), version: '' })
  }
})

test('importing the same document again changes nothing', async () => {
  const { send, catalog } = await createTestbed()
  await send('POST', '/import', shop)
  const root = catalog.root()
  const again = await send('POST', '/import', shop)
  expect(again.json).toMatchObject({ flags: { created: 0, updated: 0, unchanged: shop.flags.length } })
  expect(catalog.root()).toBe(root)
})

test('an import can be undone as a whole', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', owner: 'web' })
  const document = { flags: [{ key: 'a' }, { key: 'b' }], segments: [{ key: 's' }] }
  const { headers } = await send('POST', '/import?mode=replace&ack=all', document)
  expect(headers).toMatchObject({ 'flags-replicated': '1/1', 'flags-on-disk': expect.stringMatching(/^here=\d/) })
  const undone = await send('POST', '/undo', { version: headers['flags-write'] })
  expect(undone.json).toMatchObject({ updated: 1, deleted: 2 })
  expect((await send('GET', '/flags')).json).toMatchObject({ flags: [{ key: 'a', owner: 'web' }] })
})

test('mode=replace deletes what the document leaves out, mode=merge keeps it', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'old' })
  const document = { flags: [{ key: 'new' }] }
  expect((await send('POST', '/import', document)).json).toMatchObject({ flags: { created: 1, deleted: 0 } })
  expect((await send('POST', '/import?mode=replace', document)).json).toMatchObject({
    flags: { unchanged: 1, deleted: 1 },
  })
  expect((await send('GET', '/flags/old')).status).toBe(404)
  expect((await send('GET', '/flags/new')).status).toBe(200)
})

test('one bad flag rejects the whole document, and every error has its path', async () => {
  const { send, catalog } = await createTestbed()
  const root = catalog.root()
  const flags = [{ key: 'fine' }, { key: 'bad|key' }, { key: 'b', fallthrough: { variation: 'nope' } }]
  const rejected = await send('POST', '/import', { flags, segments: [{ key: 's', x: 1 }] })
  expect(rejected.status).toBe(422)
  const { errors } = rejected.json as { errors: { path: string }[] }
  expect(errors.map((error) => error.path)).toEqual(['flags[1].key', 'flags[2].fallthrough.variation', 'segments[0].x'])
  expect(catalog.root()).toBe(root)
})

test('an import may be larger than other bodies', async () => {
  const { send } = await createTestbed()
  const flags = Array.from({ length: 100 }, (_, i) => ({
    key: `f${i}`,
    type: 'string',
    variations: { x: 'y'.repeat(20_000) },
  }))
  const response = await send('POST', '/import', { flags })
  expect(response.json).toMatchObject({ flags: { created: 100 } })
})

test('an import of more than 64 MiB is rejected before it is read, and the error states the limit', async () => {
  const { send } = await createTestbed()
  const response = await send('POST', '/import', '{}', { 'content-length': String(importBytesMax + 1) })
  expect(response.status).toBe(413)
  expect(response.json).toMatchObject({ detail: expect.stringContaining(`limit of ${importBytesMax} bytes`) })
})

test('an export can be confined to a namespace', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  await send('POST', '/flags?namespace=shop', { key: 'b' })
  expect((await send('GET', '/export?namespace=shop')).json).toMatchObject({
    flags: [{ key: 'b', namespace: 'shop' }],
    segments: [],
  })
})

test('an export of all environments rejects the name of one', async () => {
  const { send } = await createTestbed()
  const { status, json } = await send('GET', '/export?environment=staging')
  expect(status).toBe(400)
  expect(json).toMatchObject({ errors: [{ path: 'query.environment' }] })
})

test('documents may name their JSON Schema, as editors need it', async () => {
  const { send } = await createTestbed()
  const $schema = 'http://127.0.0.1:8080/schema/flag.json'
  expect((await send('POST', '/flags', { $schema, key: 'a' })).status).toBe(201)
  expect((await send('POST', '/segments', { $schema, key: 's' })).status).toBe(201)
  const document = { $schema, flags: [{ $schema, key: 'b' }], segments: [{ $schema, key: 't' }] }
  expect((await send('POST', '/import', document)).status).toBe(200)
  expect((await send('GET', '/export')).text).not.toContain('$schema')
  const { anyOf } = (await send('GET', '/schema/flag.json')).json as { anyOf: { properties?: object }[] }
  const [flag, segment, several] = anyOf
  for (const form of [flag, segment, several]) expect(form?.properties).toHaveProperty('$schema')
})

test('a node that waits for the flags of its peers exports no empty backup', async () => {
  const { send, node } = await createTestbed()
  node.ready = 'waiting for discovery'
  expect(await send('GET', '/export')).toMatchObject({ status: 503, json: { code: 'NOT_READY' } })
  expect((await send('POST', '/import?keepUnset=true', { flags: [{ key: 'a' }] })).status).toBe(503)
  node.ready = null
  expect((await send('GET', '/export')).status).toBe(200)
})
