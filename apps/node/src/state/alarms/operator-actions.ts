/** Hand back, escalate now and "seen safe". alarm-operations.ts admits them. */
import {
  type Acknowledgement,
  type Alarm,
  type Intervention,
  isClearable,
  type Reply,
  reopenId,
  type Sighting,
} from './alarm.ts'
import { AlarmActions } from './alarm-actions.ts'

export abstract class OperatorActions extends AlarmActions {
  /** A revision with the same text, like a reopening. Both sides of an outage therefore agree on its ID and its escalations. */
  handBack(alarm: Alarm, handedBack: Intervention): void {
    const { seq, revisionSeq, textSeq } = alarm
    const edit = { clientId: reopenId(alarm), position: revisionSeq ?? seq, textSeq: textSeq ?? seq }
    for (const copy of this.store.escalationsOf(alarm.id))
      if (copy.handedBack === null) this.update({ ...copy, handedBack }, 'changed')
    this.revise(alarm, { ...edit, at: handedBack.at }, { handedBack })
  }

  /** A taken alarm is closed already, so `closed.by` cannot name the person who clears it. */
  override markCleared(id: string, at: number, by: number | null): boolean {
    const alarm = this.store.get(id)
    if (alarm !== undefined && isClearable(alarm) && by !== null)
      this.update({ ...alarm, fault: { ...alarm.fault, markedCleared: { personNo: by, at } } }, 'changed')
    return super.markCleared(id, at, by)
  }

  /** Only records that a step is due. The escalator of any node posts it. */
  escalate(alarm: Alarm, escalatedEarly: NonNullable<Alarm['escalatedEarly']>): void {
    this.update({ ...alarm, escalatedEarly }, 'escalation-requested')
  }

  /** Answers for a recipient. The sighting keeps a request for help that it ends, so that undoing it restores the request. */
  markSafe(alarm: Alarm, sighting: Omit<Sighting, 'help'>, site: string | null): void {
    const { personNo, by, at } = sighting
    const help = alarm.help.find((each) => each.personNo === personNo)
    const marked = {
      ...alarm,
      help: alarm.help.filter((each) => each !== help),
      seenSafe: [...alarm.seenSafe, { ...sighting, ...(help && { help }) }],
    }
    this.update(marked, 'seen-safe', personNo)
    this.answer(marked, { personNo, at, site, recordedBy: by }, true)
  }

  /** A request for help that nobody had taken returns as a new one, so that it escalates again. */
  unmarkSafe(alarm: Alarm, sighting: Sighting, at: number): void {
    const { personNo, help } = sighting
    if (help === undefined) this.store.removeAcknowledgements(alarm.id, personNo)
    const [first] = this.store
      .acknowledgements(alarm.id)
      .toSorted((a, b) => a.at - b.at || a.personNo - b.personNo)
    const remaining = first ? { personNo: first.personNo, at: first.at } : null
    const unmarked = {
      ...alarm,
      closed: null,
      taken: alarm.taken?.personNo === personNo ? remaining : alarm.taken,
      help: help ? [...alarm.help, help.takenBy === undefined ? { personNo, at } : help] : alarm.help,
      seenSafe: alarm.seenSafe.filter((each) => each !== sighting),
    }
    this.update(unmarked, 'seen-safe-undone', personNo)
  }

  /** A person's own answer replaces a sighting, so that undoing the sighting cannot remove it. */
  override acknowledge(id: string, acknowledgement: Acknowledgement, reply: Reply = {}): boolean {
    const alarm = this.store.get(id)
    const seenSafe = alarm?.seenSafe.filter(({ personNo }) => personNo !== acknowledgement.personNo) ?? []
    const replaces = alarm !== undefined && seenSafe.length < alarm.seenSafe.length
    if (replaces) {
      this.update({ ...alarm, seenSafe }, 'changed')
      this.store.addAcknowledgement(alarm, acknowledgement)
    }
    return super.acknowledge(id, acknowledgement, reply) || replaces
  }
}
