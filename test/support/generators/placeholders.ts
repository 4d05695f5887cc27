/*
 * Steps are generated before a node runs, so they name what only the node knows with placeholders:
 *
 * - `{{time:MINUTES}}`: a time after the start, in UTC. `{{local-time:MINUTES}}` has no zone.
 * - `{{version:NAMESPACE:KIND:KEY:AGE}}`: a version of a flag or segment. The age 0 is the newest.
 * - `{{write:NAMESPACE:AGE}}`: the version of a write to flags or segments.
 * - `{{proposal:AGE}}`: the id of an open proposal.
 * - `{{key}}`, `{{hook}}`, `{{grant}}`: the id of a key, webhook or grant of an earlier step.
 * - `{{secret}}`: the secret of the key that the step before has created.
 * - `{{folder}}`: the folder with the files of a command.
 * - `{{many-ids}}`: as an item of a list, enough ids for a segment in two parts.
 *
 * A placeholder without a subject becomes `none`.
 */

export interface PlaceholderSource {
  readonly startMs: number
  readonly folder: string
  readonly secret: string | undefined
  /** Returns the JSON of a response to the admin key. */
  read(target: string): Promise<unknown>
}

const placeholder = /\{\{([a-z][^{}"]*)\}\}/g
const manyIds = JSON.stringify(Array.from({ length: 5_500 }, (_, i) => `customer-${i}-`.padEnd(200, 'x'))).slice(1, -1)

/** Returns a copy of a JSON value with the values of its placeholders. */
export async function resolved<T>(value: T, source: PlaceholderSource): Promise<T> {
  const json = JSON.stringify(value)
  const values = new Map<string, string>()
  for (const [whole, name = ''] of json.matchAll(placeholder))
    if (!values.has(whole)) values.set(whole, (await lookUp(name.split(':'), source)) ?? 'none')
  const filled = json
    .replaceAll('"{{many-ids}}"', manyIds)
    .replace(placeholder, (whole) => JSON.stringify(values.get(whole)).slice(1, -1))
  return JSON.parse(filled)
}

type Listed = Readonly<Record<string, string>>

async function lookUp([name, ...parts]: readonly string[], source: PlaceholderSource): Promise<string | undefined> {
  const list = async (target: string, property: string) =>
    ((await source.read(target)) as Readonly<Record<string, readonly Listed[]>> | undefined)?.[property] ?? []
  const aged = <Item>(items: readonly Item[]) => items[Number(parts.at(-1)) % items.length]
  const time = () => new Date(source.startMs + Number(parts[0]) * 60_000).toISOString()
  const entries = (query: string) => list(`/audit?namespace=${parts[0]}&limit=20${query}`, 'entries')
  switch (name) {
    case 'time':
      return time()
    case 'local-time':
      return time().slice(0, 19)
    case 'version':
      return aged(await entries(`&key=${parts[2]}`))?.version
    case 'write':
      return aged((await entries('')).filter(({ kind }) => kind === 'flag' || kind === 'segment'))?.version
    case 'proposal': {
      const proposals = await list('/proposals', 'proposals')
      return aged(proposals.toSorted((one, other) => `${other.createdAt}`.localeCompare(`${one.createdAt}`)))?.id
    }
    case 'key':
      return (await list('/keys', 'keys')).find((key) => key.name === 'temporary')?.id
    case 'hook':
      return (await list('/hooks', 'hooks'))[0]?.id
    case 'grant':
      return (await list('/grants', 'grants')).find((grant) => grant.value === 'guests')?.id
    case 'secret':
      return source.secret
    case 'folder':
      return source.folder
    case 'many-ids':
      return undefined
    default:
      throw new Error(`There is no placeholder ${name}.`)
  }
}
