interface SegmentedProps<T> {
  readonly label: string
  readonly options: readonly T[]
  readonly value: T
  readonly getLabel: (option: T) => string
  readonly onChoose: (option: T) => void
}

/** A row of buttons, of which one is selected, such as time ranges. */
export function Segmented<T>({ label, options, value, getLabel, onChoose }: SegmentedProps<T>) {
  return (
    <fieldset class="segmented" aria-label={label}>
      {options.map((option) => (
        <button type="button" aria-pressed={option === value} onClick={() => onChoose(option)}>
          {getLabel(option)}
        </button>
      ))}
    </fieldset>
  )
}
