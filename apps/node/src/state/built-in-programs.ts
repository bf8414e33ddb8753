/** The programs in whose name the nodes post alerts and escalations. */
import { type DutyNoticeKind, dutyNoticeKind } from '@holdfast/api/contract/duty-notices'
import { msg } from '@holdfast/api/contract/node-text'
import { refuse } from './applying.ts'
import type { Directory, PersonRecord } from './directory.ts'
import { coreSupports } from './feature-gates.ts'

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

/** Also works at an edge node, which has no alert configuration and goes by the program's name. */
export function isBuiltInSender(directory: Directory, personId: string): boolean {
  if (isBuiltIn(directory, personId)) return true
  const person = directory.people.get(personId)
  return (
    !directory.settings.get('alerts.config').senderId &&
    person?.name === alertSenderName &&
    person.can !== null
  )
}

/** A rule whose program has lost its channel could not report that. */
export function keepAlertSender(directory: Directory, channelId: string, personId: string): void {
  const { senderId, rules } = directory.settings.get('alerts.config')
  if (personId !== senderId || !coreSupports(directory, 'builtInPrograms')) return
  if (rules.some(({ target }) => target.kind === 'channel' && target.channel === channelId))
    refuse(
      'conflict',
      msg`The built-in program "Holdfast alerts" posts in this channel. Remove its rule under Alerts > Notifications first.`,
    )
}
