import type { RegisterChange } from '../../src/base/register.ts'
import { type Envelope, openEnvelope, sealEnvelope } from '../../src/evaluation/ruleset/envelope.ts'
import type { Collection } from '../../src/replica/ports.ts'

const isStop = ({ key }: { readonly key: string }) => key.startsWith('stop|')

/** Makes a catalog act like that of commit 8042f97a, whose replica passes stops on, but which knows nothing of them. */
export function withoutStops(collection: Collection): Collection {
  return {
    ...collection,
    get: (key) => (isStop({ key }) ? undefined : collection.get(key)),
    getLazy: (key) => (isStop({ key }) ? undefined : collection.getLazy(key)),
    records: () => [...collection.records()].filter((record) => !isStop(record)),
    heads: () => [...collection.heads()].filter((head) => !isStop(head)),
    write: (now, changes, options) =>
      collection.write(now, changes.filter((change) => !isStop(change)).map(withoutEnds), options),
  }
}

function withoutEnds({ key, value }: RegisterChange): RegisterChange {
  if (!value || !key.startsWith('flag|')) return { key, value }
  return { key, value: sealEnvelope({ ...(openEnvelope(value) as Envelope), ends: undefined }) }
}
