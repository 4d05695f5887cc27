import { expect, test } from 'vitest'
import type { Catalog } from '../../../src/catalog/ports.ts'
import { createWebhooks } from '../../../src/features/webhooks/webhooks.ts'
import { secrets } from '../../../src/node/crypto.ts'
import { createTestbed } from '../../http/testbed.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { writeAs } from '../../support/write-as.ts'
import { webhooksOf } from './memory-webhooks.ts'

const logicApp = 'https://prod-03.westus.logic.azure.com/workflows/x'
const events = ['flag.changed'] as const
const actor = { id: 'anonymous', name: 'anonymous', from: '127.0.0.1' }

test.each([
  [logicApp, undefined, 'event'],
  ['https://hooks.slack.com/services/x', undefined, 'slack'],
  ['https://default0.environment.api.powerplatform.com/x', undefined, 'teams'],
  ['https://default0.environment.api.powerplatform.com/x', 'event', 'event'],
  ['https://teams.example/x', 'teams', 'teams'],
])('a webhook for %s with the format %s gets %s', async (url, format, expected) => {
  const { send } = await createTestbed()
  expect((await send('POST', '/hooks', { url, events, format })).json).toMatchObject({ format: expected })
  expect((await send('GET', '/hooks')).json).toMatchObject({ hooks: [{ format: expected }] })
})

test('a webhook of an earlier release keeps its cards for Teams', async () => {
  const { catalog } = createMemoryCatalog()
  let write = (_id: string, _content: object): unknown => undefined
  const table: Catalog['table'] = (options) => {
    const rows = catalog.table(options)
    write = (id, content) => rows.write(id, content as never, {}, writeAs(actor))
    return rows as never
  }
  const webhooks = createWebhooks({ catalog: { ...catalog, table }, secrets, allowPrivate: true })
  await write('00000000000000aa', { secret: 'whsec_', data: { url: logicApp, events } })
  expect(webhooks.list()).toMatchObject([{ format: 'teams' }])
})

test('a disabled webhook keeps its format', async () => {
  const webhooks = webhooksOf(createMemoryCatalog().catalog)
  const { hook } = await webhooks.create({ url: logicApp, events }, writeAs(actor))
  await webhooks.disable(hook.id, { actor })
  expect(webhooks.list()).toMatchObject([{ format: 'event' }])
})
