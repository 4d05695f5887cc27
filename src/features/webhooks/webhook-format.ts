/** `event` is the documented JSON. The others are readable messages for a chat. */
export const webhookFormats = ['event', 'slack', 'teams'] as const
export type WebhookFormat = (typeof webhookFormats)[number]

/** Returns the format of a new webhook whose author has selected none. */
export function detectDefaultFormat(url: string): WebhookFormat {
  const { hostname } = new URL(url)
  if (/^hooks\.slack(?:-gov)?\.com$/.test(hostname)) return 'slack'
  // Workflows of Power Automate, and the connectors before them.
  return /\.(?:powerplatform\.com|webhook\.office\.com)$/.test(hostname) ? 'teams' : 'event'
}

/**
 * Returns the format of a webhook that was stored without one. Earlier releases send cards to the Logic Apps host,
 * which Teams workflows no longer use.
 */
export function detectLegacyFormat(url: string): WebhookFormat {
  return new URL(url).hostname.endsWith('.logic.azure.com') ? 'teams' : detectDefaultFormat(url)
}
