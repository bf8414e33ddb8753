import { type Ability, abilities } from '@holdfast/api/contract/policy'
import { type TokenCreate, tokenCreate } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { intervalField } from '../settings/heartbeat-form.ts'

const dayMs = 86_400_000

/** What a program is for, in the words of the form. */
export const purposes = {
  post: { label: t`Post messages`, description: t`For example, an alarm system or a script.` },
  read: { label: t`Read messages`, description: t`For example, a wall display.` },
  'read post': { label: t`Read and post`, description: t`For example, a bot that replies to messages.` },
} as const
type Purpose = keyof typeof purposes

/** In the words of the form, which does not offer every mixture. */
export function purposeOf(can: readonly Ability[]): string {
  const mixture = abilities.filter((each) => can.includes(each))
  if (can.includes('device') && !can.includes('read')) return t`Syslog, SNMP, mail or MQTT`
  const known = Object.entries(purposes).find(([purpose]) => purpose === mixture.join(' '))
  return known?.[1].label ?? mixture.join(', ')
}

/** Days that a token lives; 0: it has no end. */
export const lives = [
  { value: 0, label: t`Until revoked` },
  { value: 30, label: t`30 days` },
  { value: 365, label: t`1 year` },
]
export const lifeMsOf = (days: number): number | null => (days === 0 ? null : days * dayMs)

const { name, displayName, channels, networks } = tokenCreate.shape

const fields = z.object({
  name,
  displayName: z.string(),
  purpose: z.custom<Purpose>(),
  channels: channels.element.array().min(1, t`Choose at least one channel.`),
  networks: z.string(),
  days: z.number(),
  interval: z.string(),
})
export type TokenForm = z.input<typeof fields>

export const noToken: TokenForm = {
  name: '',
  displayName: '',
  purpose: 'post',
  channels: [],
  networks: '',
  days: 0,
  interval: '',
}

export const tokenForm = fields.transform((form, context): TokenCreate => {
  const from = networks.safeParse(form.networks.split(/[\s,]+/).filter((each) => each !== ''))
  const shown = displayName.safeParse(form.displayName.trim() || undefined)
  if (!from.success)
    context.addIssue({ code: 'custom', path: ['networks'], message: from.error.issues[0]?.message ?? '' })
  if (!shown.success)
    context.addIssue({ code: 'custom', path: ['displayName'], message: shown.error.issues[0]?.message ?? '' })
  const interval = intervalField.safeParse(form.purpose === 'read' ? '' : form.interval)
  if (!interval.success)
    context.addIssue({ code: 'custom', path: ['interval'], message: interval.error.issues[0]?.message ?? '' })
  return {
    name: form.name,
    displayName: shown.data,
    channels: form.channels,
    can: form.purpose.split(' ') as Ability[],
    networks: from.data ?? [],
    expectEveryMs: interval.data ?? undefined,
    lifeMs: lifeMsOf(form.days),
  }
})
