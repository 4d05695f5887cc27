import { propertyColumn } from '../model/flag-properties.ts'
import type { Bucketing, FlagDefinition, SegmentDefinition, Serve } from '../model/model.ts'
import { newerAlgorithms } from '../model/names.ts'
import { newerOperators } from '../model/operator-names.ts'
import { isRelative } from '../model/relative-time.ts'
import { walkConditions } from '../model/walk-conditions.ts'

const propertySchemas: Readonly<Record<string, number>> = propertyColumn('schema')

/**
 * Returns the oldest schema that can represent the data. During an upgrade, older nodes then keep their last readable
 * value only for flags that use new properties.
 */
export function findRequiredSchema(data: Partial<FlagDefinition> & Pick<SegmentDefinition, 'if'>): number {
  const schemas = [1]
  for (const [name, value] of Object.entries(data)) if (value !== undefined) schemas.push(propertySchemas[name] ?? 1)
  if (data.prerequisites?.some(({ enabled }) => enabled)) schemas.push(3)
  for (const { serve } of data.rules ?? []) schemas.push(schemaOfServe(serve))
  if (data.fallthrough) schemas.push(schemaOfServe(data.fallthrough))
  for (const condition of walkConditions(data)) {
    if ('some' in condition || 'every' in condition) schemas.push(2)
    if ('during' in condition) schemas.push(3)
    if ('bucket' in condition) schemas.push(schemaOfBucketing(condition.bucket))
    if ('op' in condition)
      schemas.push(isRelative(condition.op, condition.values) ? 3 : (newerOperators.get(condition.op) ?? 1))
  }
  return Math.max(...schemas)
}

function schemaOfServe(serve: Serve): number {
  if (!('rollout' in serve)) return 1
  const { guards, bandit } = serve.rollout
  return Math.max(schemaOfBucketing(serve.rollout), guards || bandit ? 2 : 1)
}

function schemaOfBucketing({ algorithm, bucketBy }: Bucketing): number {
  return typeof bucketBy === 'object' ? 3 : (newerAlgorithms.get(algorithm) ?? 1)
}
