import { UsageError } from '../../config/option-parser.ts'
import { parsePercentage, percentageForm } from '../../evaluation/model/values/percentage.ts'

/** Throws UsageError. */
export function readPercentage(text: string): number {
  const percentage = parsePercentage(text)
  if (percentage === undefined) throw new UsageError(`A percentage is ${percentageForm}, not "${text}".`)
  return percentage
}
