import { expect, test } from 'vitest'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { writeAs } from '../../support/write-as.ts'

const options = writeAs({ id: 'a', name: 'a', from: 'test' })

test('new flags of a namespace for servers are for servers only, unless they say otherwise', async () => {
  const serverNamespaces: string[] = []
  const { catalog } = createMemoryCatalog({ serverNamespaces })
  await catalog.flags.create('infra', { key: 'old' }, options)
  serverNamespaces.push('infra')
  await catalog.flags.create('infra', { key: 'new' }, options)
  await catalog.flags.create('infra', { key: 'both', availableTo: ['server', 'page'] }, options)
  await catalog.flags.put('infra', 'put', {}, options)
  await catalog.flags.put('infra', 'old', { enabled: true }, options)
  await catalog.flags.create('shop', { key: 'new' }, options)
  const flags = [{ key: 'imported' }, { key: 'old', enabled: false }, { key: 'banner', namespace: 'shop' }]
  await catalog.importDocument({ flags }, 'merge', 'infra', options)
  const readers = (namespace: string) =>
    Object.fromEntries(catalog.ruleset.flags(namespace).map(({ key, availableTo }) => [key, availableTo?.join()]))
  expect(readers('infra')).toEqual({
    both: 'server,page',
    imported: 'server',
    new: 'server',
    old: undefined,
    put: 'server',
  })
  expect(readers('shop')).toEqual({ banner: undefined, new: undefined })
  await catalog.flags.put('infra', 'new', { enabled: true }, options)
  await catalog.importDocument({ flags: [{ key: 'imported', enabled: true }] }, 'merge', 'infra', options)
  expect(readers('infra')).toMatchObject({ imported: 'server', new: 'server' })
})

test('a draft has the readers that a write gives it', () => {
  const { catalog } = createMemoryCatalog({ serverNamespaces: ['infra'] })
  expect(catalog.flags.draft('infra', { body: { key: 'new' } }).definition.availableTo).toEqual(['server'])
})

test('a patch publishes a flag of a namespace for servers, and a rollback restores its readers', async () => {
  const { catalog } = createMemoryCatalog({ serverNamespaces: ['infra'] })
  await catalog.flags.create('infra', { key: 'f' }, options)
  const { value: published } = await catalog.flags.patch('infra', 'f', { availableTo: null }, options)
  expect(published).not.toHaveProperty('availableTo')
  await catalog.flags.patch('infra', 'f', { availableTo: ['server'] }, options)
  const { value: restored } = await catalog.flags.rollback('infra', 'f', published.version, options)
  expect(restored).not.toHaveProperty('availableTo')
})
