import type { Condition, SegmentDefinition, Targeting } from './model.ts'

/** Yields every condition of a flag's targeting or a segment, including nested ones. */
export function walkConditions({
  rules = [],
  if: condition,
}: Pick<Targeting, 'rules'> & Pick<SegmentDefinition, 'if'>): readonly Condition[] {
  const found: Condition[] = []
  for (const rule of rules) collect(rule.if, found)
  if (condition) collect(condition, found)
  return found
}

function collect(condition: Condition, found: Condition[]): void {
  found.push(condition)
  if ('all' in condition) for (const inner of condition.all) collect(inner, found)
  else if ('any' in condition) for (const inner of condition.any) collect(inner, found)
  else if ('not' in condition) collect(condition.not, found)
  else if ('if' in condition) collect(condition.if, found)
}
