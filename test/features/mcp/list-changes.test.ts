import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createAgent, transportTo } from './agent.ts'

test('an agent sees everything that a change contains', async () => {
  const { app, as, makeKey } = await createGuardedTestbed()
  const companies = Array.from({ length: 60 }, (_, index) => `company-${index}`)
  const rules = (...more: string[]) => [
    { if: { attribute: 'company', op: 'in', values: [...companies, ...more] }, serve: { variation: 'on' } },
  ]
  const metadata = Object.fromEntries(companies.slice(0, 30).map((name) => [name, 'a']))
  await as(adminKey, 'POST', '/flags', { key: 'beta', enabled: true, rules: rules('c9'), metadata })
  const changed = Object.fromEntries(Object.keys(metadata).map((name) => [name, 'b']))
  await as(adminKey, 'PATCH', '/flags/beta', { rules: rules('rival-inc'), metadata: changed })
  await makeKey({ role: 'read', environments: ['qa'] })
  const agent = createAgent()
  await agent.client.connect(transportTo([app], adminKey))
  const { json } = await agent.use('list_changes')
  const [key, update, creation] = json.changes.map(({ differences }: { differences: string[] }) => differences.join())
  expect(key).toContain('environments: nothing -> "qa"')
  for (const text of ['rival-inc', 'c9', 'company-29: "b"']) expect(update).toContain(text)
  expect(creation).toContain('c9')
})
