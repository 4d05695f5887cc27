import { type NodeApi, rejection, schemaRead, textOf } from '../connection/node-api.ts'
import { parseRuleset, type RulesetDocument } from './ruleset-document.ts'

export interface Loaded {
  /** undefined if nothing has changed. */
  readonly ruleset: RulesetDocument | undefined
  readonly headers: Headers
}

/** Returns the ruleset, or the changes after the root `since` if the node remembers it. Throws FlagsClientError. */
export function loadRuleset(
  api: NodeApi,
  node: string,
  since: string | undefined,
  selection: Readonly<Record<string, string>>,
): Promise<Loaded> {
  const request = {
    path: '/ruleset',
    query: { ...selection, ...(since && { since }) },
    headers: {
      accept: `application/json;${schemaRead}`,
      ...(since && { 'if-none-match': `"${since}"` }),
    },
  }
  return api.ask(node, request, async (response, idleTimeout) => {
    const { headers } = response
    if (response.status === 304) return { ruleset: undefined, headers }
    if (!response.ok) throw await rejection(node, response)
    return { ruleset: parseRuleset(await textOf(response, idleTimeout)), headers }
  })
}
