/** Files of other servers in which the flag `key` is on for one country and a percentage of the rest. */
export const vendorFiles = {
  flagd: (key: string, country: string, percentage: number) => ({
    flags: {
      [key]: {
        state: 'ENABLED',
        variants: { on: true, off: false },
        defaultVariant: 'off',
        targeting: {
          if: [
            { '==': [{ var: 'country' }, country] },
            'on',
            {
              fractional: [
                ['on', percentage],
                ['off', 100 - percentage],
              ],
            },
          ],
        },
      },
    },
  }),
  goff: (key: string, country: string, percentage: number) => ({
    [key]: {
      variations: { on: true, off: false },
      targeting: [{ query: `country eq "${country}"`, variation: 'on' }],
      defaultRule: { percentage: { on: percentage, off: 100 - percentage } },
    },
  }),
  unleash: (key: string, country: string, percentage: number) => ({
    version: 2,
    features: [
      {
        name: key,
        enabled: true,
        strategies: [
          {
            name: 'default',
            parameters: {},
            constraints: [{ contextName: 'country', operator: 'IN', values: [country] }],
          },
          {
            name: 'flexibleRollout',
            constraints: [],
            parameters: { groupId: key, rollout: String(percentage), stickiness: 'default' },
          },
        ],
      },
    ],
  }),
  launchdarkly: (key: string, country: string, percentage: number) => ({
    flags: {
      [key]: {
        key,
        version: 1,
        on: true,
        salt: 'c0ffee',
        variations: [true, false],
        offVariation: 1,
        rules: [
          {
            id: 'local',
            variation: 0,
            clauses: [{ attribute: 'segmentMatch', op: 'segmentMatch', values: ['local'] }],
          },
        ],
        fallthrough: {
          rollout: {
            variations: [
              { variation: 0, weight: percentage * 1_000 },
              { variation: 1, weight: (100 - percentage) * 1_000 },
            ],
          },
        },
      },
    },
    segments: {
      local: {
        key: 'local',
        version: 1,
        salt: 'beef',
        rules: [{ clauses: [{ attribute: 'country', op: 'in', values: [country] }] }],
      },
    },
  }),
}
