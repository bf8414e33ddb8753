/**
 * The default delivery of alerts. It is 1 derived rule for each owner and operator, whose channel is that person's conversation with
 * "Holdfast alerts". See services/operations/alerts/DESIGN.md.
 */
import { type AlertRule, alertRuleDefaults, defaultDelivery, severity } from '@holdfast/api/contract/alerts'
import type { Alert } from '@holdfast/api/contract/overview'
import { askedMembers } from './alarms/alarm-access.ts'
import { may } from './conversation.ts'
import type { Directory, PersonRecord } from './directory.ts'
import { isRulePaused } from './ownership.ts'

const idPrefix = 'default-'

export const defaultRuleId = (personId: string): string => idPrefix + personId

export const isDefaultRule = ({ id }: Pick<AlertRule, 'id'>): boolean => id.startsWith(idPrefix)

export const isDefaultRecipient = (person: PersonRecord | undefined): boolean =>
  person?.kind === 'person' &&
  person.status === 'active' &&
  (person.role === 'owner' || person.role === 'operator')

/** Ordered by number, so that all nodes agree. */
export const defaultRecipients = ({ people }: Pick<Directory, 'people'>): PersonRecord[] =>
  people
    .values()
    .filter(isDefaultRecipient)
    .toArray()
    .sort((a, b) => a.no - b.no)

/** They also exist while they send nothing, because their open alarms still need an all-clear. */
export const defaultRules = ({ settings, people }: Directory): AlertRule[] =>
  Object.entries(settings.get('alerts.recipients'))
    .filter(([personId]) => isDefaultRecipient(people.get(personId)))
    .map(([personId, channel]) => ({
      ...alertRuleDefaults,
      id: defaultRuleId(personId),
      name: 'Default delivery',
      ackWithinMs: defaultDelivery.ackWithinMs,
      target: { kind: 'channel', channel },
    }))

/** The rules that staff have saved, and then the derived ones. */
export const deliveryRules = (directory: Directory): AlertRule[] => [
  ...directory.settings.get('alerts.config').rules,
  ...defaultRules(directory),
]

function ringsSomeone(directory: Directory, { target, ackWithinMs }: AlertRule): boolean {
  const { channels, people, settings } = directory
  const channel = target.kind === 'channel' && ackWithinMs ? channels.get(target.channel) : undefined
  const program = people.get(settings.get('alerts.config').senderId ?? '')
  if (channel === undefined || program === undefined || !may('send', channel, program)) return false
  return channel.members.keys().some(askedMembers(directory, channel.no).has)
}

/**
 * The levels that the default delivery sends now: those for which no rule rings anyone. Staff switch it off because they rely on
 * their rules, so it also stands in while one of those is paused.
 */
export function defaultLevels(directory: Directory): Alert['level'][] {
  const { settings } = directory
  const { rules } = settings.get('alerts.config')
  const running = rules.filter((rule) => !isRulePaused(directory, rule))
  if (settings.get('alerts.defaultOff') && running.length === rules.length) return []
  const ringing = running.filter((rule) => ringsSomeone(directory, rule))
  return (['warning', 'alert'] as const).filter((level) =>
    ringing.every(({ minLevel }) => severity(level) < severity(minLevel)),
  )
}
