'use client'

interface SelectBoxProps {
  label: string
  describedBy?: string
  checked: boolean | 'mixed'
  onChange: (isChecked: boolean) => void
}

/** The checkbox of a row or page. Its label fills the cell, so a near miss does not open the row. */
export function SelectBox({ label, describedBy, checked, onChange }: SelectBoxProps) {
  return (
    <label>
      <input
        type="checkbox"
        aria-label={label}
        aria-describedby={describedBy}
        checked={checked === true}
        ref={(input) => {
          if (input !== null) input.indeterminate = checked === 'mixed'
        }}
        onChange={(event) => onChange(event.target.checked)}
      />
    </label>
  )
}
