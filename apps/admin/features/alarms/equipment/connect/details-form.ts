import { limits } from '@holdfast/api/contract/limits'
import { displayNameSchema, nameSchema } from '@holdfast/api/contract/names'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { isPort } from '../../inputs/input-text.ts'
import { addressError } from '../addresses.ts'
import { intervalField } from '../settings/heartbeat-form.ts'
import type { Protocol } from './route.ts'

/** The value of `channel` that creates one. */
export const newChannel = 'new'

/** “UPS, server room” becomes `ups-server-room`. */
export const slugOf = (title: string): string =>
  (
    title
      .normalize('NFKC')
      .toLowerCase()
      .match(/[\p{L}\p{M}\p{N}]+/gu) ?? []
  )
    .join('-')
    .slice(0, limits.nameLength)

const fields = z.object({
  title: displayNameSchema,
  address: z.string(),
  channel: z.string().min(1, t`Choose a channel.`),
  channelName: z.string(),
  rings: z.enum(['yes', 'no']),
  withinMs: z.number(),
  isLog: z.boolean(),
  /** Empty: none. */
  preset: z.string(),
  interval: intervalField,
  /** Empty: the suggested port. */
  port: z.string().trim(),
})
export type DetailsForm = z.input<typeof fields>
export type Details = z.output<typeof fields>

export const detailsSchema = (protocol: Protocol, programs: readonly ProgramView[]) =>
  fields.superRefine((form, context) => {
    const nameError = (text: string) =>
      nameSchema.safeParse(slugOf(text)).success ? null : t`Enter a name with letters or digits.`
    const errors = {
      title: nameError(form.title),
      channelName: form.channel === newChannel ? nameError(form.channelName) : null,
      address: protocol === 'webhook' ? null : addressError(form.address, programs),
      port: form.port === '' || isPort(form.port) ? null : t`Enter a port from 1 to 65535.`,
    }
    for (const [field, message] of Object.entries(errors))
      if (message !== null) context.addIssue({ code: 'custom', path: [field], message })
  })
