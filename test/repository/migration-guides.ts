import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startFakeServer } from '../cli/fake-node.ts'
import { createMemorySdk, type ServerDocument } from '../conformance/launchdarkly/memory-sdk.ts'
import { createUnleashClient } from '../conformance/unleash/unleash-twin.ts'
import { flagds } from '../features/flagd/model/flagd-twin.ts'
import { contexts } from '../support/generators/names.ts'
import { vendorFiles } from '../support/generators/vendor-files.ts'

export interface Migration {
  readonly page: string
  readonly key: string
  /** Points a command of the page to the stand-in server. */
  localize(command: string): string
  /** What the vendor's own evaluator returns for `contexts`. */
  readonly expected: readonly unknown[]
}

/** Sets up the source of each migration guide, with a flag for this country and percentage. */
export async function prepareMigrations(
  home: string,
  country: string,
  percentage: number,
): Promise<readonly Migration[]> {
  const flagd = vendorFiles.flagd('flagd', country, percentage)
  const unleash = vendorFiles.unleash('unleash', country, percentage)
  const launchDarkly = vendorFiles.launchdarkly('ld', country, percentage)
  writeFileSync(join(home, 'flagd.json'), JSON.stringify(flagd))
  const responses: Record<string, object> = {
    '/api/client/features': unleash,
    '/sdk/latest-all': launchDarkly,
    '/api/v2/projects/shop/environments': {
      items: [
        { key: 'production', apiKey: 'sdk' },
        { key: 'test', apiKey: 'sdk' },
      ],
    },
    '/api/v2/flags/shop': { items: [] },
  }
  const { url } = await startFakeServer(({ url: path = '' }) => [200, responses[path.replace(/\?.*/, '')] ?? {}])
  const unleashClient = createUnleashClient(unleash as Parameters<typeof createUnleashClient>[0])
  const { client, load } = await createMemorySdk()
  await load(launchDarkly as ServerDocument)
  const variations = await Promise.all(
    contexts.map(({ targetingKey: key, ...rest }) => client.variation('ld', { kind: 'user', key, ...rest }, null)),
  )
  client.close()
  return [
    {
      page: 'docs/guides/importing.md',
      key: 'flagd',
      localize: (command) => command,
      expected: contexts.map((context) => (flagds(flagd)('flagd', context) as { value: unknown }).value),
    },
    {
      page: 'docs/guides/moving-from-unleash.md',
      key: 'unleash',
      localize: (command) => `ADMIN_TOKEN=token\n${command.replaceAll('https://unleash.example', url)}`,
      expected: contexts.map(({ targetingKey: userId, ...properties }) =>
        unleashClient.isEnabled('unleash', { userId, properties }),
      ),
    },
    {
      page: 'docs/guides/moving-from-launchdarkly.md',
      key: 'ld',
      localize: (command) => command.replace('…', '1').replaceAll('--from launchdarkly', `$& --api-url ${url}`),
      expected: variations,
    },
  ]
}
