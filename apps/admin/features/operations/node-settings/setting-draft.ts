/** A setting as the dialog edits it, and its conversion to the text that the API takes. */
import {
  formatDeadline,
  readCount,
  readDuration,
  unitMs,
  unitOfSetting,
} from '@holdfast/api/contract/duration'
import { settingText, settingTextSchema } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import type { LabelledSetting } from './labelled-settings.ts'
import { amountText, toStored, unitFor } from './units.ts'

export interface Draft {
  mode: 'unset' | 'zero' | 'custom'
  /** Of a duration, with its unit. */
  text: string
  /** Identifies the selected unit. */
  factor: number
}

export function draftOf({ key, configured, label: { number, zero, unset } }: LabelledSetting): Draft {
  const factor = number === undefined ? 1 : unitFor(Number(configured), number.units).factor
  if (configured === null && unset !== undefined) return { mode: 'unset', text: '', factor }
  if (configured === 0 && zero !== undefined) return { mode: 'zero', text: '', factor }
  const timeUnit = number && unitOfSetting(key)
  if (timeUnit !== undefined) {
    const ms = Number(configured) * unitMs[timeUnit]
    return { mode: 'custom', text: ms % unitMs.s === 0 ? formatDeadline(ms) : `${ms / unitMs.s}s`, factor }
  }
  const shown = typeof configured === 'number' ? configured / factor : configured
  return { mode: 'custom', text: Array.isArray(shown) ? shown.join('\n') : settingText(shown), factor }
}

export const draftSchema = ({ key, configured, label: { number } }: LabelledSetting) =>
  z
    .custom<Draft>()
    .transform(({ mode, text, factor }, context) => {
      if (mode !== 'custom') return mode === 'zero' ? '0' : ''
      if (Array.isArray(configured)) return settingText(text.split(/[\s,]+/).filter(Boolean))
      if (number === undefined) return text
      const { min, max, units } = number
      const timeUnit = unitOfSetting(key)
      const amount = timeUnit ? readDuration(text) / unitMs[timeUnit] : Number(text) * factor
      const stored = timeUnit ? readCount(text, timeUnit) : (toStored(Number(text), factor) ?? Number.NaN)
      if (!(amount >= min && amount <= max))
        context.addIssue(
          t`Allowed range: ${{ min: amountText(min, units) }} to ${{ max: amountText(max, units) }}.`,
        )
      else if (Number.isNaN(stored))
        context.addIssue(t`Enter a multiple of ${{ step: amountText(1, units) }}.`)
      return String(stored)
    })
    .pipe(settingTextSchema)
