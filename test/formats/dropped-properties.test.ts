import { expect, test } from 'vitest'
import { vendorToDocument } from '../support/vendor-to-document.ts'

const ldFlag = { on: true, salt: 's', variations: [499, 999], fallthrough: { variation: 0 }, offVariation: 1 }
const flagdFlag = { state: 'ENABLED', variants: { on: true }, defaultVariant: 'on' }
const goffFlag = { variations: { on: true }, defaultRule: { variation: 'on' } }

test.each([
  [
    'launchdarkly',
    { flags: { a: { ...ldFlag, key: 'a', version: 7, trackEvents: true }, b: { ...ldFlag, trackEvents: true } } },
    'flags.a.trackEvents (2 times)',
  ],
  [
    'unleash',
    { version: 2, features: [{ name: 'a', enabled: true, links: [{ url: 'x' }], favorite: false }] },
    'features[0].links',
  ],
  [
    'flagd',
    { kind: 'FeatureFlag', spec: { flagSpec: { flags: [{ ...flagdFlag, key: 'a', owner: 'x' }] } } },
    'spec.flagSpec.flags[0].owner',
  ],
  ['goff', { a: { ...goffFlag, trackEvents: true, targetting: [{ query: 'a eq 1' }] } }, 'a.trackEvents, a.targetting'],
] as const)('an import of %s names the properties that it drops', (format, document, names) => {
  const message = `the import drops properties that have no equivalent: ${names}`
  expect(vendorToDocument(format, document, 'default').warnings).toEqual([
    { code: 'PROPERTY_IGNORED', path: '', message },
  ])
})

test('an import of Unleash names disabled strategies', () => {
  const document = {
    features: [{ name: 'a' }],
    featureEnvironments: [{ featureName: 'a', environment: 'default', enabled: true }],
    featureStrategies: [false, true].map((disabled) => ({ featureName: 'a', name: 'default', disabled })),
  }
  expect(vendorToDocument('unleash', document, 'default').warnings).toMatchObject([{ path: 'featureStrategies[1]' }])
})

test('an import of LaunchDarkly names the flags for apps that pages can now read', () => {
  const availableTo = (usingMobileKey: boolean, usingEnvironmentId: boolean) => ({
    ...ldFlag,
    clientSideAvailability: { usingMobileKey, usingEnvironmentId },
  })
  const flags = {
    apps: availableTo(true, false),
    both: availableTo(true, true),
    servers: availableTo(false, false),
    earlier: { ...ldFlag, clientSide: false },
  }
  expect(vendorToDocument('launchdarkly', { flags }, 'default').warnings).toMatchObject([
    { code: 'VISIBLE_TO_PAGES', message: expect.stringContaining('mobile-only flags: "apps", "earlier".') },
  ])
})
