import type { FlagPart } from '../../base/register-keys.ts'
import type { FlagDefinition } from './model.ts'

interface FlagProperty {
  /** Where it is stored. All environments share `definition`, and each has its own `switch` and `targeting`. */
  readonly register: FlagPart
  /** Its name in the dashboard, in diffs and in chat messages. */
  readonly label: string
  /** The oldest schema that can read it. A new property needs a new `schemaVersion`. */
  readonly schema: number
  /** What browser keys receive. `hidden` replaces user ids with hashes. */
  readonly privacy: 'kept' | 'hidden' | 'removed'
  readonly role:
    | 'about' // Only for people. A former key keeps its own value.
    | 'served' // Programs notice it even while the flag is off, so protections always cover it.
    | 'setting' // Configures evaluation or validation.
}

export type FlagPropertyName = Exclude<keyof FlagDefinition, 'key' | 'namespace' | 'environments' | 'idSalt'>

/** Every property of a flag, in the order in which it is stored. */
export const flagProperties = {
  type: { register: 'definition', label: 'Type', schema: 1, privacy: 'kept', role: 'served' },
  name: { register: 'definition', label: 'Name', schema: 2, privacy: 'removed', role: 'about' },
  description: { register: 'definition', label: 'Description', schema: 1, privacy: 'removed', role: 'about' },
  tags: { register: 'definition', label: 'Tags', schema: 1, privacy: 'removed', role: 'about' },
  owner: { register: 'definition', label: 'Owner', schema: 1, privacy: 'removed', role: 'about' },
  lifecycle: { register: 'definition', label: 'Lifecycle', schema: 2, privacy: 'removed', role: 'about' },
  expectedUntil: {
    register: 'definition',
    label: 'Planned removal date',
    schema: 2,
    privacy: 'removed',
    role: 'about',
  },
  availableTo: { register: 'definition', label: 'Available to', schema: 3, privacy: 'kept', role: 'served' },
  metadata: { register: 'definition', label: 'Metadata', schema: 1, privacy: 'kept', role: 'served' },
  schema: { register: 'definition', label: 'JSON Schema', schema: 3, privacy: 'removed', role: 'setting' },
  variations: { register: 'definition', label: 'Variations', schema: 1, privacy: 'kept', role: 'setting' },
  experiment: { register: 'definition', label: 'Experiment', schema: 2, privacy: 'kept', role: 'setting' },
  enabled: { register: 'switch', label: 'Switch', schema: 1, privacy: 'kept', role: 'setting' },
  switchSchedule: { register: 'switch', label: 'On/off schedule', schema: 2, privacy: 'kept', role: 'setting' },
  offVariation: { register: 'targeting', label: 'Off variation', schema: 1, privacy: 'kept', role: 'setting' },
  overrides: { register: 'targeting', label: 'Individual targets', schema: 1, privacy: 'hidden', role: 'setting' },
  rules: { register: 'targeting', label: 'Rules', schema: 1, privacy: 'hidden', role: 'setting' },
  fallthrough: { register: 'targeting', label: 'Everyone else', schema: 1, privacy: 'kept', role: 'setting' },
  prerequisites: { register: 'targeting', label: 'Prerequisites', schema: 1, privacy: 'kept', role: 'setting' },
} as const satisfies Record<FlagPropertyName, FlagProperty>

type Table = typeof flagProperties

export type PropertyWith<Column extends keyof FlagProperty, Value> = {
  [Name in FlagPropertyName]: Table[Name][Column] extends Value ? Name : never
}[FlagPropertyName]

/** Returns one column of the table, by property name. */
export function propertyColumn<Column extends keyof FlagProperty>(column: Column) {
  const entries = Object.entries(flagProperties).map(([name, property]) => [name, property[column]])
  return Object.fromEntries(entries) as { readonly [Name in FlagPropertyName]: Table[Name][Column] }
}

function propertiesWith<Column extends keyof FlagProperty, Value extends FlagProperty[Column]>(
  column: Column,
  value: Value,
) {
  const entries = Object.entries<FlagProperty>(flagProperties).filter(([, property]) => property[column] === value)
  return entries.map(([name]) => name) as readonly string[] as readonly PropertyWith<Column, Value>[]
}

export const definitionProperties = propertiesWith('register', 'definition')
export const switchProperties = propertiesWith('register', 'switch')
export const targetingProperties = propertiesWith('register', 'targeting')
export const aboutProperties = propertiesWith('role', 'about')
export const servedProperties = propertiesWith('role', 'served')

/** Returns the properties that are set, in the order of `names`, so that equal content has equal JSON. */
export function pickProperties<Holder, Name extends keyof Holder>(
  holder: Holder,
  names: readonly Name[],
): Pick<Holder, Name> {
  const picked = {} as Pick<Holder, Name>
  for (const name of names) if (holder[name] !== undefined) picked[name] = holder[name]
  return picked
}

/** The flag properties that a vendor's file controls, apart from the variations. */
export interface FileCoverage {
  /** `default` if the file names none. */
  readonly environments: readonly string[]
  /** The shared properties that its format can express. */
  readonly properties: readonly FlagPropertyName[]
  /** True if its format cannot say what a flag serves while it is off. */
  readonly lacksOffVariation?: boolean
}
