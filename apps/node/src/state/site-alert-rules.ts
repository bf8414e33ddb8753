/** The part of the notification settings that an edge node receives. It has no secrets, mail addresses or unreplicated channels. */
import { type AlertRule, alertLimits } from '@holdfast/api/contract/alerts'
import { defaultLevels, defaultRules, deliveryRules } from './default-delivery.ts'
import type { ChannelRecord, Directory } from './directory.ts'
import { isRulePaused } from './ownership.ts'
import type { SettingValue } from './settings/table.ts'

/** Undefined for a rule that does not ring. */
export const ringingChannel = (
  { channels }: Directory,
  { target, ackWithinMs }: AlertRule,
): ChannelRecord | undefined =>
  target.kind === 'channel' && ackWithinMs ? channels.get(target.channel) : undefined

export const hasRingingRule = (directory: Directory, channelNo: number): boolean =>
  deliveryRules(directory).some((rule) => ringingChannel(directory, rule)?.no === channelNo)

/** The settings from which `siteAlertRules` derives its result. */
export const isSiteAlertSource = (key: string): boolean =>
  ['alerts.config', 'alerts.mutes', 'alerts.recipients', 'alerts.defaultOff'].includes(key)

export function siteAlertRules(
  directory: Directory,
  edgeId: string,
  serves: (channel: ChannelRecord) => boolean,
): SettingValue<'alerts.site'> {
  const { senderId, rules: saved } = directory.settings.get('alerts.config')
  const node = directory.edges.get(edgeId)?.name
  // The default delivery's warnings are ordinary messages, which the core posts.
  const derived = defaultLevels(directory).includes('alert')
    ? defaultRules(directory).map((rule) => ({ ...rule, minLevel: 'alert' as const }))
    : []
  const rules = [...saved, ...derived]
    .filter((rule) => {
      const channel = ringingChannel(directory, rule)
      return channel !== undefined && serves(channel) && !isRulePaused(directory, rule)
    })
    .slice(0, alertLimits.rules)
  if (node === undefined || senderId === null || rules.length === 0) return null
  const mutes = Object.entries(directory.settings.get('alerts.mutes')).filter(([key]) =>
    key.startsWith(`${node} `),
  )
  return { node, senderId, rules, mutes: Object.fromEntries(mutes) }
}
