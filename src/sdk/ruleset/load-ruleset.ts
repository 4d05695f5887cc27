import { type NodeApi, rejection, schemaRead, textOf } from '../connection/node-api.ts'
import { parseRuleset, type RulesetDocument } from './ruleset-document.ts'

export interface Loaded {
  /** undefined if nothing has changed. */
  readonly ruleset: RulesetDocument | undefined
  /** Other nodes that this one names. undefined if unknown. */
  readonly nodes: readonly string[] | undefined
  readonly warning: string | undefined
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
    const nodes = api.nodesIn(response)
    const warning = response.headers.get('flags-warning') ?? undefined
    if (response.status === 304) return { ruleset: undefined, nodes, warning }
    if (!response.ok) throw await rejection(node, response)
    return { ruleset: parseRuleset(await textOf(response, idleTimeout)), nodes, warning }
  })
}
