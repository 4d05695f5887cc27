import { z } from 'zod'
import { isObject } from '../base/is-object.ts'

/**
 * A vendor's metadata, which never affects evaluation. Like OpenFeature, we only support strings, numbers and booleans,
 * so other values become JSON strings and empty ones are dropped.
 */
export const vendorMetadata = z.unknown().transform((metadata) => {
  const entries = Object.entries(isObject(metadata) ? metadata : {}).filter(([, value]) => value !== null)
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === 'object' ? JSON.stringify(value) : value]),
  ) as Readonly<Record<string, string | number | boolean>>
})

/** A string that may have been written as a number or boolean. */
export const vendorText = z.union([z.string(), z.number(), z.boolean()]).transform(String)
