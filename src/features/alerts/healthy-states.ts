/** States of an alert that has ended, or that has no data. */
const calmStates = new Set([
  ...['resolved', 'ok', 'recovered', 'closed', 'normal', 'inactive', 'healthy', 'up', 'success'],
  ...['insufficientdata', 'nodata', 'renodata', 'paused', 'pending', 'incidentresolved', 'incidentclosed'],
])
/** Events of PagerDuty about the work on an incident or about a service, and its test. */
const calmEvents = [
  /^incident\.(acknowledged|annotated|delegated|reassigned|responder|workflow|action_invocation)\b/,
  /^incident\.[a-z_.]{1,40}(updated|published|changed)$/,
  /^service\.(created|updated|deleted)$/,
  /^pagey\.ping$/,
]

/** Returns the state if it reports no problem. */
export function matchHealthyState(state = ''): string | undefined {
  return calmStates.has(normalizeWord(state)) || calmEvents.some((event) => event.test(state)) ? state : undefined
}

/** Returns a name or a state in lower case, without separators. */
export function normalizeWord(text: string): string {
  return text.toLowerCase().replaceAll(/[^a-z]/g, '')
}

/** Datadog begins the title with the priority, the state and a mark: `[P1] [Recovered on {host:web-1}] [TEST] …`. */
export function parseTitleState(title: string): string | undefined {
  return /^(?:\[P\d\] ?)?\[([a-z -]{1,20})[\]{]/i.exec(title)?.[1]?.split(' on ')[0]
}

export function isTestTitle(title: string): boolean {
  return /^(?:\[P\d\] ?)?\[[A-Za-z][^\]]*\] (?:\[P\d\] )?\[TEST\]/.test(title)
}
