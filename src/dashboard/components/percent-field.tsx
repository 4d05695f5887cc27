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
 * A field for a percentage, with a decimal point or comma. Never changes the text while the user types. For other
 * texts, it shows an error and keeps the value.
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
