import type { Access } from '../../http/access/access.ts'

/** Returns the `config` of a route for LaunchDarkly's SDKs. */
export function sdkConfig(access: Access) {
  return { access, client: 'LaunchDarkly SDK', undocumented: 'for the SDKs of LaunchDarkly' } as const
}
