import { z } from 'zod'
import { isObject } from '../base/is-object.ts'

/**
 * Metadata of another server, which never changes an evaluation. Like OpenFeature, we support only texts, numbers and
 * booleans, so other values become JSON text, and empty ones are left out.
 */
export const vendorMetadata = z.unknown().transform((metadata) => {
  const entries = Object.entries(isObject(metadata) ? metadata : {}).filter(([, value]) => value !== null)
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === 'object' ? JSON.stringify(value) : value]),
  ) as Readonly<Record<string, string | number | boolean>>
})

/** A text that a person or another language has written as a number or boolean. */
export const vendorText = z.union([z.string(), z.number(), z.boolean()]).transform(String)
