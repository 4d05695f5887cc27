import type { FlagDefinition } from './model.ts'

/** The `availableTo` metadata in OFREP responses for flags that browsers never receive. */
export const serversOnly = 'server'

/** Returns whether browser keys may receive a flag. */
export function isAvailableToBrowsers({ availableTo }: Pick<FlagDefinition, 'availableTo'>): boolean {
  return availableTo?.includes('page') ?? true
}
