interface Reach {
  readonly nodes: { readonly reached: number; readonly total: number }
  readonly clients: { readonly confirmed: number; readonly total: number }
  readonly reconnectingForMs?: number | undefined
}

/** True if a response from `GET /flags/:key/reach` shows that every node and client has the change. */
export function isInEffect({ nodes, clients, reconnectingForMs }: Reach): boolean {
  return nodes.reached === nodes.total && clients.confirmed === clients.total && reconnectingForMs === undefined
}
