import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { AlarmActor, AlarmRef, AlarmView } from '@holdfast/api/contract/alarm-state'
import type { FileView } from '@holdfast/api/contract/files'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { priorities } from '@holdfast/api/contract/names'
import type { NodeText } from '@holdfast/api/contract/node-text'
import { firstReadable, mayRead } from '../conversation.ts'
import type { Directory } from '../directory.ts'
import { mayShelve, sourceSilenceRefusal } from '../duty/silences.ts'
import { type Alarm, faultKeyOf, isReopened, queuedPositions, revisionOf, senderIdOf } from './alarm.ts'
import { canManageAlarm, observedSource, operationRefusal } from './alarm-access.ts'
import { isWaiting, needsClearing, stateOf } from './alarm-states.ts'
import { askedRoles } from './role-answers.ts'

/** The fields of a view that are the same for every user. */
export type SharedAlarmView = Omit<AlarmView, 'mine' | 'canManage' | 'actions'>

export function alarmRefOf(directory: Directory, { id, channelNo }: Alarm): AlarmRef {
  const space = id.indexOf(' ')
  const channel = directory.channelsByNo.get(channelNo)?.id ?? ''
  return { channel, from: id.slice(0, space), id: id.slice(space + 1) }
}

export const alarmText = (message: { body: string; data?: MessageData } | undefined): string =>
  message === undefined ? '' : messagePlainText(message)

export function sharedAlarmView(
  directory: Directory,
  alarm: Alarm,
  {
    files,
    earlierTexts,
    nodeTexts,
    ...facts
  }: Pick<AlarmView, 'text' | 'remainingMs' | 'recipients' | 'acknowledged'> & {
    files: FileView[]
    earlierTexts: string[]
    nodeTexts: NodeText[]
  },
): SharedAlarmView {
  const { seq, at, ack, step, grouped, taken, closed, textSeq, clearedAt, help } = alarm
  const currentSeq = textSeq !== null && textSeq > queuedPositions ? 0 : (textSeq ?? seq)
  const actor = (personNo: number | null, when: number): AlarmActor | null => {
    const person = directory.peopleByNo.get(personNo ?? 0)
    return person ? { person: person.id, displayName: person.displayName, at: when } : null
  }
  const marked = alarm.fault?.markedCleared?.at === clearedAt ? alarm.fault?.markedCleared : null
  const [handedBackBy, escalatedBy, clearedBy] = [alarm.handedBack, alarm.escalatedEarly, marked].map(
    (each) => each && actor(each.personNo, each.at),
  )
  const channel = directory.channelsByNo.get(alarm.channelNo)
  const [delayedUntil, latest] = [alarm.fault?.delayedUntil, alarm.fault?.joined?.at(-1)]
  return {
    ...alarmRefOf(directory, alarm),
    ...{ seq, at, ack, step, grouped },
    ...facts,
    state: stateOf(alarm),
    ...observedSource(directory, alarm),
    ...(alarm.escalates !== null && {
      escalates: { id: alarm.escalates, isHelp: alarm.escalatedHelp !== null },
    }),
    ...(alarm.fault?.summary && { summary: true }),
    ...(closed === null && delayedUntil !== undefined && { delayedUntil }),
    ...(closed === null && latest?.message && { joined: { id: latest.message, at: latest.at } }),
    ...(ack.eachRole && { roles: rolesOf(directory, alarm) }),
    ...(earlierTexts.length > 0 && { earlierTexts }),
    ...(nodeTexts.length > 0 && { nodeTexts }),
    ...(files.length > 0 && { files }),
    revision: revisionOf(alarm),
    ...(currentSeq !== seq && { textSeq: currentSeq }),
    ...(clearedAt !== null && { clearedAt }),
    ...(alarm.alarmKey !== null && { alarmKey: alarm.alarmKey }),
    ...(isReopened(alarm) && { reopened: true }),
    ...(handedBackBy && { handedBackBy }),
    ...(escalatedBy && { escalatedBy }),
    ...(clearedBy && { clearedBy }),
    ...(help.length > 0 && { helpRequests: help.length }),
    channelName: channel?.kind === 'direct' ? null : (channel?.name ?? null),
    senderName: directory.peopleByNo.get(alarm.senderNo)?.displayName ?? '',
    priority: priorities[alarm.priority] ?? 'normal',
    takenBy: taken && actor(taken.personNo, taken.at),
    closed: closed && { reason: closed.reason, at: closed.at, by: actor(closed.by, closed.at) },
  }
}

const rolesOf = (directory: Directory, alarm: Alarm): NonNullable<AlarmView['roles']> =>
  askedRoles(directory, alarm).map(({ id, name }) => ({
    name,
    answeredBy: directory.peopleByNo.get(alarm.fault?.roleAnswers?.[id] ?? 0)?.displayName ?? null,
  }))

/** Clearing is offered for a taken alarm, and for any alarm that rings again. */
export function clearingFields(
  directory: Directory,
  { alarm, reopensAt }: { alarm: Alarm; reopensAt: number | undefined },
  personNo: number,
): Pick<AlarmView, 'reopensAt' | 'canClear'> {
  const isUseful = reopensAt !== undefined || stateOf(alarm) === 'taken' || isReopened(alarm)
  if (!isUseful || !needsClearing(alarm)) return {}
  const [channel, person] = [directory.channelsByNo.get(alarm.channelNo), directory.peopleByNo.get(personNo)]
  const canClear =
    channel && person && operationRefusal('clearAlarm', alarm, { directory, channel, person }) === null
  return { ...(reopensAt !== undefined && { reopensAt }), ...(canClear && { canClear }) }
}

/** A roll call and an escalation are not noise from a source, so they cannot be shelved. */
export function shelvingFields(
  directory: Directory,
  alarm: Alarm,
  personNo: number,
): Pick<AlarmView, 'shelveKey'> {
  const channel = directory.channelsByNo.get(alarm.channelNo)
  const person = directory.peopleByNo.get(personNo)
  const isFromSource = directory.peopleByNo.get(alarm.senderNo)?.kind !== 'person' && alarm.escalates === null
  if (!isFromSource || alarm.ack.rollCall || alarm.fault?.summary || !channel || !person) return {}
  if (sourceSilenceRefusal(directory, person, senderIdOf(alarm)) !== null) return {}
  return mayShelve(directory, { channel, person }) ? { shelveKey: faultKeyOf(alarm) } : {}
}

export const wordingFields = (data: MessageData | undefined): Pick<AlarmView, 'newWording'> =>
  data?.fault?.newWording ? { newWording: data.fault.newWording } : {}

export function helpFields(
  directory: Directory,
  { help, seenSafe }: Alarm,
  personNo: number,
): Pick<AlarmView, 'needsHelp' | 'helpTakenBy' | 'seenSafeBy'> {
  const sighting = seenSafe.find((each) => each.personNo === personNo)
  if (sighting) return { seenSafeBy: directory.peopleByNo.get(sighting.by)?.displayName ?? '' }
  const request = help.find((each) => each.personNo === personNo)
  const taker = directory.peopleByNo.get(request?.takenBy ?? 0)
  return request ? { needsHelp: true, ...(taker && { helpTakenBy: taker.displayName }) } : {}
}

/** The position of the oldest message whose text the alarm shows. */
export const firstTextSeq = (alarm: Alarm): number =>
  Math.min(
    alarm.textSeq ?? (alarm.seq || Number.MAX_SAFE_INTEGER),
    ...(isWaiting(alarm) ? alarm.earlier : []).map(([position]) => position),
  )

/**
 * A user's access to an alarm. `asked`: its text precedes the user's history, which must not hide it from the next shift while it
 * is open.
 */
export function accessTo(
  directory: Directory,
  alarm: Alarm,
  personNo: number,
  isRecipient: () => boolean,
): 'history' | 'asked' | null {
  const channel = directory.channelsByNo.get(alarm.channelNo)
  if (channel === undefined || !mayRead(channel, personNo)) return null
  if (alarm.seq === 0 || firstTextSeq(alarm) >= firstReadable(channel, personNo)) return 'history'
  return channel.kind !== 'direct' && isRecipient() ? 'asked' : null
}

export function mayManage(directory: Directory, alarm: Alarm, personNo: number): boolean {
  const channel = directory.channelsByNo.get(alarm.channelNo)
  const person = directory.peopleByNo.get(personNo)
  return channel !== undefined && person !== undefined && canManageAlarm(alarm, { channel, person })
}
