/** Whether somebody still answers for a taken fault. It is decided from the state, so it holds however a person's access has ended. */
import type { Alarm, AlarmSource } from '../../../../state/alarms/alarm.ts'
import { mayRead } from '../../../../state/conversation.ts'
import { type Directory, isBarred } from '../../../../state/directory.ts'

export interface OwnershipOptions {
  directory: Directory
  /** Null at the core. */
  remoteCore: object | null
}

export function mayActIn(directory: Directory, channelNo: number, personNo: number): boolean {
  const channel = directory.channelsByNo.get(channelNo)
  return channel?.archivedAt === null && mayRead(channel, personNo)
}

/** Its owner is its taker, or any of those who acknowledged an alarm for everyone. */
export function hasOwner(
  { directory, remoteCore }: OwnershipOptions,
  source: AlarmSource,
  alarm: Alarm,
): boolean {
  const { id, channelNo, taken, ack } = alarm
  const isMember = ({ personNo }: { personNo: number }) => mayActIn(directory, channelNo, personNo)
  if (taken === null || isMember(taken)) return true
  if (ack.from === 'all' && source.acknowledgements(id).some(isMember)) return true
  if (!alarm.isEscalationTaken) return false
  // A person who took an escalation acts on it there, and need not be a member of the alarm's channel.
  const copies = source.escalationsOf(id).filter((copy) => source.hasAcknowledged(copy.id, taken.personNo))
  // An edge node may not replicate the escalation's channel, but it knows every account.
  if (copies.length === 0 && remoteCore !== null) return !isBarred(directory.peopleByNo.get(taken.personNo))
  return copies.some((copy) => mayActIn(directory, copy.channelNo, taken.personNo))
}
