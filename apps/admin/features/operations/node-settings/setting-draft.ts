/** A setting as the dialog edits it, and its conversion to the text that the API takes. */
import { settingText, settingTextSchema } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import type { LabelledSetting } from './labelled-settings.ts'
import { amountText, toStored, unitFor } from './units.ts'

export interface Draft {
  mode: 'unset' | 'zero' | 'custom'
  text: string
  /** Identifies the selected unit. */
  factor: number
}

export function draftOf({ configured, label: { number, zero, unset } }: LabelledSetting): Draft {
  const factor = number === undefined ? 1 : unitFor(Number(configured), number.units).factor
  if (configured === null && unset !== undefined) return { mode: 'unset', text: '', factor }
  if (configured === 0 && zero !== undefined) return { mode: 'zero', text: '', factor }
  const shown = typeof configured === 'number' ? configured / factor : configured
  return { mode: 'custom', text: Array.isArray(shown) ? shown.join('\n') : settingText(shown), factor }
}

export const draftSchema = ({ configured, label: { number } }: LabelledSetting) =>
  z
    .custom<Draft>()
    .transform(({ mode, text, factor }, context) => {
      if (mode !== 'custom') return mode === 'zero' ? '0' : ''
      if (Array.isArray(configured)) return settingText(text.split(/[\s,]+/).filter(Boolean))
      if (number === undefined) return text
      const { min, max, units } = number
      const amount = Number(text)
      const stored = toStored(amount, factor)
      if (!(amount >= min / factor && amount <= max / factor))
        context.addIssue(
          t`Allowed range: ${{ min: amountText(min, units) }} to ${{ max: amountText(max, units) }}.`,
        )
      else if (stored === null) context.addIssue(t`Enter a multiple of ${{ step: amountText(1, units) }}.`)
      return String(stored)
    })
    .pipe(settingTextSchema)
