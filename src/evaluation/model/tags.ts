import type { FlagDefinition } from './model.ts'

/** True if a flag has this tag, or every tag in a comma-separated list. A single tag can also contain a comma. */
export function hasTag({ tags = [] }: Pick<FlagDefinition, 'tags'>, asked: string): boolean {
  return tags.includes(asked) || asked.split(',').every((tag) => tags.includes(tag.trim()))
}
