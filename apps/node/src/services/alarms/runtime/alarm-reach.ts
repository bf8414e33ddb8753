import type { AlarmRecipient } from '@holdfast/api/contract/alarm-state'
import { mentionsUser } from '@holdfast/api/contract/mentions'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { notifies } from '@holdfast/api/contract/notifications'
import type { ChannelPreferences } from '@holdfast/api/contract/preferences'
import type Database from 'better-sqlite3'
import type { Clock } from '../../../platform/clock.ts'
import { type Alarm, senderIdOf } from '../../../state/alarms/alarm.ts'
import { isDirectGroup } from '../../../state/direct-pairs.ts'
import type { Directory } from '../../../state/directory.ts'
import { type AccountPreferences, accountScope, preferenceSql } from '../../../state/preferences.ts'
import type { Presence } from '../../devices/presence/presence.ts'

export interface AlarmReachOptions {
  directory: Directory
  db: Database.Database
  clock: Pick<Clock, 'now'>
  presence: Pick<Presence, 'reachOf'>
}

export interface Ringing {
  alarm: Alarm
  data: MessageData | undefined
  routing?: { readonly holders?: readonly number[] }
}

interface AlarmDraft {
  channelNo: number
  /** The sender's ID. */
  from: string
  priority: Priority | undefined
  data?: Ringing['data']
}

/** Whether an alarm would ring a recipient now. */
export class AlarmReach {
  readonly #o: AlarmReachOptions
  readonly #preferences: Database.Statement<[string, string], { value: string }>

  constructor(options: AlarmReachOptions) {
    this.#o = options
    this.#preferences = options.db.prepare(preferenceSql)
  }

  of(current: Ringing, personNo: number): Pick<AlarmRecipient, 'reachable' | 'silenced'> {
    const { directory, presence } = this.#o
    if (!this.notifies(current, personNo)) return { reachable: null, silenced: true }
    const channel = directory.channelsByNo.get(current.alarm.channelNo)
    return { reachable: presence.reachOf(directory.peopleByNo.get(personNo)?.id ?? '', channel) }
  }

  /** Applies the user's notification rules, except to a holder: the others stay silent, and their site may not know those rules. */
  notifies({ alarm, data, routing }: Ringing, personNo: number): boolean {
    if (routing?.holders?.includes(personNo)) return true
    const { channelNo, priority } = alarm
    return this.wouldNotify(
      { channelNo, from: senderIdOf(alarm), priority: priorities[priority], data },
      personNo,
    )
  }

  /** The same for an alarm that may not be sent yet. */
  wouldNotify({ channelNo, from, priority, data }: AlarmDraft, personNo: number): boolean {
    const { directory, clock } = this.#o
    if (priority === 'urgent') return true
    const personId = directory.peopleByNo.get(personNo)?.id ?? ''
    const channel = directory.channelsByNo.get(channelNo)
    const read = (scope: string): ChannelPreferences & AccountPreferences =>
      JSON.parse(this.#preferences.get(personId, scope)?.value ?? '{}')
    const entry = { kind: 'text', from, priority, data } as const
    const recipient = {
      personId,
      level: read(channel?.id ?? '').notify,
      quietHours: read(accountScope).quietHours,
      isDirect: channel?.kind === 'direct' && !isDirectGroup(channel),
      isMentioned: mentionsUser(entry, { id: personId, groups: directory.groupIdsOf(personId) }),
    }
    // An open alarm rings even if its text is that of an edited repeat.
    return notifies({ ...entry, data: undefined }, recipient, clock.now())
  }
}
