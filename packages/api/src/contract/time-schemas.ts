/** Schemas for typed dates, times and time zones. They accept what the parsers accept, and yield the standard form. */
import * as z from 'zod'
import { readDate, readTimeOfDay } from './date-text.ts'
import { limits } from './limits.ts'
import { isTimeZone } from './time-zone.ts'

export const dateSchema = z
  .string()
  .overwrite((text) => readDate(text) ?? text)
  .check(z.iso.date({ error: 'Use a date such as 2027-03-01.', abort: true }))

/** The first or last day of a range that the node computes. Date arithmetic fails outside the years 0 to 9999. */
export const rangeDateSchema = dateSchema.refine(
  (date) => date >= '1970' && date < '3000',
  'Use a year from 1970 to 2999.',
)

export const timeOfDaySchema = z
  .string()
  .overwrite((text) => readTimeOfDay(text) ?? text)
  .regex(/^([01]\d|2[0-3]):[0-5]\d$/, 'Use a time from 00:00 to 23:59.')

export const timeZoneSchema = z
  .string()
  .max(limits.nameLength)
  .refine(isTimeZone, 'Use a time zone such as Europe/Berlin.')
