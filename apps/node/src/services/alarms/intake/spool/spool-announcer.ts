import { msg } from '@holdfast/api/contract/node-text'
import type { Standing } from '../../../../data/standing.ts'
import type { DiskGuard } from '../../../../platform/disk-guard.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import { may } from '../../../../state/conversation.ts'
import type { PersonRecord } from '../../../../state/directory.ts'
import { emptyList, outageAfterMs } from '../../runtime/unstored/spool-list.ts'
import type { UnstoredAlarms } from '../../runtime/unstored/unstored-alarms.ts'
import type { SpooledAlarm } from '../alarm.ts'
import { type AlarmPoster, senderOf } from '../alarm-poster.ts'
import { messageText } from '../alarm-text.ts'
import { type FieldContext, inChannel } from '../message-fields.ts'
import type { Spool } from './spool.ts'
import { unstoredList } from './unstored-list.ts'

export interface SpoolAnnouncerOptions extends FieldContext {
  spool: Pick<Spool, 'alarms'>
  poster: Pick<AlarmPoster, 'channelsOf'>
  hasToken: (programId: string) => boolean
  standing: Pick<Standing, 'readOnly'>
  disk: Pick<DiskGuard, 'refusal'>
  unstored: Pick<UnstoredAlarms, 'setOwn'>
}

/** Lists the spooled alarms as unstored while this node cannot write, and until they have left the spool. */
export class SpoolAnnouncer {
  readonly job = new Job({ name: 'input-spool-announcements', everyMs: 1000, run: () => this.#update() })
  readonly #o: SpoolAnnouncerOptions
  /** Monotonic; null: the node can write. */
  #blockedSince: number | null = null
  /** The number of the last alarm that an outage has delayed; 0: none is left. */
  #lastNo = 0

  constructor(options: SpoolAnnouncerOptions) {
    this.#o = options
  }

  /** Shows the waiting alarms without waiting for the end of an election, because the clients are about to leave. */
  announceNow(): void {
    this.#blockedSince = Number.NEGATIVE_INFINITY
    this.#update()
  }

  #update(): void {
    const { spool, standing, disk, clock, unstored } = this.#o
    const now = clock.monotonic()
    const isBlocked = standing.readOnly() !== null || disk.refusal() !== null
    this.#blockedSince = isBlocked ? (this.#blockedSince ?? now) : null
    const isOutage = now - (this.#blockedSince ?? now) >= outageAfterMs
    if (!isOutage && this.#lastNo === 0) return
    const alarms = spool.alarms().filter(({ no }) => isOutage || no <= this.#lastNo)
    this.#lastNo = alarms.at(-1)?.no ?? 0
    unstored.setOwn(alarms.length === 0 ? emptyList : this.#list(alarms))
  }

  #list(alarms: readonly SpooledAlarm[]) {
    const { directory, poster, hasToken } = this.#o
    const programOf = ({ programId }: SpooledAlarm) => directory.people.get(programId) as PersonRecord
    const mayPost = ({ programId, request }: SpooledAlarm) =>
      directory.people.get(programId)?.status === 'active' && (request !== undefined || hasToken(programId))
    const channels = new Map<string, ReturnType<AlarmPoster['channelsOf']>>()
    return unstoredList(alarms.filter(mayPost), {
      termsOf: (alarm) => {
        const key = JSON.stringify([alarm.programId, alarm.to, alarm.request?.channel])
        const found = channels.get(key) ?? poster.channelsOf({ ...alarm, program: programOf(alarm) })
        channels.set(key, found)
        const allowed = alarm.client ? found.filter((each) => may('send', each, programOf(alarm))) : found
        return allowed.map((channel) => {
          const { priority, kind, terms } = inChannel(this.#o, alarm, channel)
          const { ack, alarmKey, occurrence, fault } = terms
          const allClear = kind === 'all-clear' || undefined
          return [channel.id, { priority, ack, alarmKey, occurrence, fault, allClear }]
        })
      },
      textOf: (alarm) => {
        const sender = senderOf({ ...alarm, program: programOf(alarm) }, false)
        const notes = alarm.attachmentBytes ? [msg`The attachments follow when the alarm is stored.`] : []
        const { text, nodeText } = messageText({
          ...alarm,
          sender,
          notes: [...(alarm.notes ?? []), ...notes],
        })
        return { text, ...(nodeText && { nodeText }) }
      },
    })
  }
}
