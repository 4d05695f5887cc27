import { useState } from 'preact/hooks'
import { parsePercentage, percentageForm, toBasisPoints, toPercent } from '../../evaluation/model/values/percentage.ts'

interface PercentFieldProps {
  /** Basis points: 100 are 1%. */
  readonly value: number
  readonly label?: string
  readonly disabled?: boolean
  readonly onChange: (value: number) => void
}

/**
 * A percentage field that accepts a decimal point or comma, and never rewrites the text while the user types. Invalid
 * input shows an error and leaves the value unchanged.
 */
export function PercentField({ value, label, disabled = false, onChange }: PercentFieldProps) {
  const [typed, setTyped] = useState<string>()
  const [isWrong, setWrong] = useState(false)
  function apply(text: string): void {
    const percentage = parsePercentage(text)
    setWrong(percentage === undefined)
    if (percentage === undefined) return
    setTyped(undefined)
    onChange(toBasisPoints(percentage))
  }
  return (
    <>
      <input
        class="input"
        inputMode="decimal"
        autocomplete="off"
        aria-label={label}
        aria-invalid={isWrong}
        disabled={disabled}
        value={typed ?? String(toPercent(value))}
        onInput={(event) => setTyped(event.currentTarget.value)}
        onChange={(event) => apply(event.currentTarget.value)}
        onBlur={(event) => parsePercentage(event.currentTarget.value) !== undefined && setTyped(undefined)}
      />
      {isWrong && <small class="bad-t">{percentageForm}</small>}
    </>
  )
}
