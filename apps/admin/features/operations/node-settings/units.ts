/** Converts between a setting's stored integer and the unit that the UI displays. */
import { i18n } from '../../../lib/i18n.ts'

export interface Unit {
  /** Stored units per displayed unit. */
  factor: number
  format: Intl.NumberFormatOptions
}

/** The smallest unit first. */
type Units = readonly [Unit, ...Unit[]]

export interface NumberFormat {
  min: number
  max: number
  units: Units
}

const named = (unit: string, factor: number, unitDisplay: 'long' | 'short' = 'long'): Unit => ({
  factor,
  format: { style: 'unit', unit, unitDisplay },
})

export const count: Units = [{ factor: 1, format: {} }]
export const megabytes: Units = [named('megabyte', 1, 'short'), named('gigabyte', 1024, 'short')]
export const msAsSeconds: Units = [named('second', 1000)]
export const secondsAsDays: Units = [named('second', 1), named('hour', 3600), named('day', 86_400)]
export const port: NumberFormat = {
  min: 1,
  max: 65_535,
  units: [{ factor: 1, format: { useGrouping: false } }],
}

/** The largest unit that needs no rounding. */
export const unitFor = (stored: number, units: Units): Unit =>
  units.findLast(({ factor }) => stored % factor === 0) ?? units[0]

export function amountText(stored: number, units: Units): string {
  const { factor, format } = unitFor(stored, units)
  return (stored / factor).toLocaleString(i18n.locale, { ...format, maximumFractionDigits: 3 })
}

/** In the plural; empty for a plain number. */
export const unitName = ({ format }: Unit): string =>
  new Intl.NumberFormat(i18n.locale, format).formatToParts(10).find(({ type }) => type === 'unit')?.value ??
  ''

/** Null if the amount is not a whole number of stored units. */
export function toStored(amount: number, factor: number): number | null {
  const stored = Math.round(amount * factor)
  return stored / factor === amount ? stored : null
}
