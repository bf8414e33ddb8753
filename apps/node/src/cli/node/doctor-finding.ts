export interface Finding {
  /** What was looked at. */
  check: string
  level: 'ok' | 'warning' | 'wrong'
  /** What is so, in a sentence. */
  found: string
  /** What to do about it; null when it is well. */
  mend: string | null
}

export const ok = (check: string, found: string): Finding => ({ check, level: 'ok', found, mend: null })

export const warning = (check: string, found: string, mend: string): Finding => ({
  check,
  level: 'warning',
  found,
  mend,
})

export const wrong = (check: string, found: string, mend: string): Finding => ({
  check,
  level: 'wrong',
  found,
  mend,
})
