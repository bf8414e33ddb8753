/** The programs in whose name the nodes post alerts and escalations. */

import { type DutyNoticeKind, dutyNoticeKind } from '@holdfast/api/contract/duty-notices'
import { errorOf } from '@holdfast/api/contract/permissions/refusal'
import { alertRuleInUse } from '@holdfast/api/contract/permissions/sources'
import type { Directory, PersonRecord } from './directory.ts'

export const builtInPrograms = ({ settings, people }: Directory): PersonRecord[] =>
  [settings.get('alarms.sender'), settings.get('alerts.config').senderId].flatMap(
    (id) => people.get(id ?? '') ?? [],
  )

export const isBuiltIn = (directory: Directory, personId: string): boolean =>
  builtInPrograms(directory).some(({ id }) => id === personId)

/** Undefined for any other message. */
export const dutyNoticeOf = (
  { settings }: Directory,
  { id, from }: { id: string; from: string },
): DutyNoticeKind | undefined => (from === settings.get('alarms.sender') ? dutyNoticeKind(id) : undefined)

export const alertSenderName = 'holdfast-alerts'

/** The ID and name that the program gets if a command has to create it. The name of an erased program cannot be used again. */
export function newAlertSender(directory: Directory, id: string): { id: string; name: string } {
  const isTaken =
    directory.settings.get('alerts.config').senderId !== null ||
    directory.personNamed(alertSenderName) !== undefined
  return { id, name: isTaken ? `${alertSenderName}-${id.slice(-5)}` : alertSenderName }
}

/** Also works at an edge node, which has no alert configuration and goes by the program's name. */
export function alertSenderId({ settings, peopleByName }: Directory): string | undefined {
  const named = peopleByName.get(alertSenderName)
  return settings.get('alerts.config').senderId ?? (named?.can ? named.id : undefined)
}

export const isAlertSender = (directory: Directory, personId: string): boolean =>
  personId === alertSenderId(directory)

export const isBuiltInSender = (directory: Directory, personId: string): boolean =>
  isBuiltIn(directory, personId) || isAlertSender(directory, personId)

/** The channels that delivery rules post in. */
export const alertChannelIds = ({ settings }: Directory): string[] => [
  ...new Set(
    settings
      .get('alerts.config')
      .rules.flatMap(({ target }) => (target.kind === 'channel' ? target.channel : [])),
  ),
]

export function keepAlertSender(directory: Directory, channelId: string, personId: string): void {
  const isInUse = isAlertSender(directory, personId) && alertChannelIds(directory).includes(channelId)
  if (isInUse) throw errorOf(alertRuleInUse)
}
