/** The part of the notification settings that an edge node receives. It has no secrets, mail addresses or unreplicated channels. */
import type { AlertRule } from '@holdfast/api/contract/alerts'
import type { ChannelRecord, Directory } from './directory.ts'
import type { SettingValue } from './settings/table.ts'

/** Undefined for a rule that does not ring. */
export const ringingChannel = (
  { channels }: Directory,
  { target, ackWithinMs }: AlertRule,
): ChannelRecord | undefined =>
  target.kind === 'channel' && ackWithinMs ? channels.get(target.channel) : undefined

export const hasRingingRule = (directory: Directory, channelNo: number): boolean =>
  directory.settings
    .get('alerts.config')
    .rules.some((rule) => ringingChannel(directory, rule)?.no === channelNo)

export function siteAlertRules(
  directory: Directory,
  edgeId: string,
  serves: (channel: ChannelRecord) => boolean,
): SettingValue<'alerts.site'> {
  const { senderId, rules: all } = directory.settings.get('alerts.config')
  const node = directory.edges.get(edgeId)?.name
  const rules = all.filter((rule) => {
    const channel = ringingChannel(directory, rule)
    return channel !== undefined && serves(channel)
  })
  if (node === undefined || senderId === null || rules.length === 0) return null
  const mutes = Object.entries(directory.settings.get('alerts.mutes')).filter(([key]) =>
    key.startsWith(`${node} `),
  )
  return { node, senderId, rules, mutes: Object.fromEntries(mutes) }
}
