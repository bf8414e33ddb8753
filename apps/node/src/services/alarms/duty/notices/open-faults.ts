/** The taken faults that a person finds when their duty begins. Those that still ring need no notice, because they ring the new holder. */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import { type Alarm, senderIdOf } from '../../../../state/alarms/alarm.ts'
import { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import { alarmLimits } from '../../../../state/alarms/alarm-states.ts'
import { accessTo, alarmText } from '../../../../state/alarms/alarm-view.ts'
import type { Directory, PersonRecord } from '../../../../state/directory.ts'
import type { DutyRole } from '../../../../state/duty/roles.ts'
import { quoteOf } from '../../../../state/references/text-parts.ts'
import type { Roster } from '../roster.ts'

/** A long text must not push the other faults out of the notice. */
const maxTextLength = 300

export interface OpenFaultsOptions {
  directory: Directory
  db: Database.Database
  roster: Pick<Roster, 'ringFirst'>
  liveAlarms: {
    /** The stored alarms with a site's queue applied. */
    overlay: {
      /** Those that the queue has changed. */
      alarms: ReadonlyMap<string, Alarm>
      get(id: string): Alarm | undefined
      messagesOf(
        alarm: Alarm,
      ): { clientId?: string | undefined; body: string; data?: MessageData | undefined }[]
    }
  }
}

export interface OpenFault {
  sender: PersonRecord
  taker: PersonRecord
  /** Its current text, which follows its message (state/references/DESIGN.md). */
  quote(): NodeText
}

/**
 * The faults that others have taken in the channels that the role serves, as far as the person may read them. That includes what an
 * earlier shift has left. The most urgent come first, and then the newest.
 */
export function openFaults(options: OpenFaultsOptions, role: DutyRole, person: PersonRecord): OpenFault[] {
  const { directory, db, roster } = options
  const { overlay } = options.liveAlarms
  const rows = AlarmRows.of(db)
  const served = [...directory.channelsOf(person.no)]
    .filter(({ id }) => id === role.channel || roster.ringFirst(id).some((each) => each.id === role.id))
    .map(({ no }) => no)
  const stored = served.flatMap((no) => [
    ...rows.newestTaken(no, alarmLimits.openAlarms),
    ...rows.escalationsOfTaken(no),
  ])
  const readable = [...stored.filter(({ id }) => !overlay.alarms.has(id)), ...overlay.alarms.values()]
    .filter((alarm) => served.includes(alarm.channelNo) && alarm.escalatedHelp === null)
    .filter((alarm) => accessTo(directory, alarm, person.no, () => false) !== null)
  // A person who can read only a fault's escalations gets the text of the last one.
  const byFault = new Map(
    readable
      .sort((a, b) => Number(a.escalates === null) - Number(b.escalates === null) || a.at - b.at)
      .map((alarm) => [alarm.escalates ?? alarm.id, alarm]),
  )
  return [...byFault.values()]
    .sort((a, b) => b.priority - a.priority || b.at - a.at)
    .flatMap((alarm) => {
      const fault = alarm.escalates === null ? alarm : overlay.get(alarm.escalates)
      const sender = directory.peopleByNo.get(alarm.senderNo)
      const taker = directory.peopleByNo.get(fault?.taken?.personNo ?? 0)
      if (fault?.state !== 'taken' || fault.ack.rollCall || !sender || !taker || taker === person) return []
      const quote = () => {
        const [message] = overlay.messagesOf(alarm)
        const id = alarmId({ from: senderIdOf(alarm), id: message?.clientId ?? '' })
        const text = alarmText(message)
        if (text.length > maxTextLength) return quoteOf(id, `${text.slice(0, maxTextLength).toWellFormed()}…`)
        return quoteOf(id, message?.data?.nodeText ?? text)
      }
      return { sender, taker, quote }
    })
}
