interface NamedClient {
  readonly name?: string | undefined
  readonly instance?: string | undefined
  readonly address: string
}

/** Returns a text such as `shop shop-7 at 10.0.3.9`. All machines of a service share the name of its key. */
export function clientName({ name, instance, address }: NamedClient): string {
  const names = [...new Set([name, instance])].filter(Boolean).join(' ')
  return names === '' ? address : `${names} at ${address}`
}
