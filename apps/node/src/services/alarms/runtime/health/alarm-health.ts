import {
  type AlarmHealthApi,
  type AlarmHealthView,
  alarmHealthRows,
  type ChannelDelivery,
  type DeliveryQuery,
  type OverdueAlarm,
} from '@holdfast/api/contract/alarm-health'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { allowed } from '@holdfast/api/contract/policy'
import type Database from 'better-sqlite3'
import type { Clock } from '../../../../platform/clock.ts'
import { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import { ringsOnce } from '../../../../state/alarms/alarm-states.ts'
import { accessTo, mayManage } from '../../../../state/alarms/alarm-view.ts'
import { seenBy } from '../../../../state/concealed-names.ts'
import { may, mayRead } from '../../../../state/conversation.ts'
import { isServedAt, sitesOf } from '../../../../state/edge-scope.ts'
import { postingChannels } from '../../../../state/program-channels.ts'
import type { AlarmBoard, BoardAlarm } from '../alarm-board.ts'
import type { FaultIndex } from '../list/fault-index.ts'
import { type Coverage, type CoverageOptions, firstByName, reachIn, readCoverage } from './coverage.ts'

const healthLimits = {
  /** All callers share 1 pass over the memberships for this long. */
  coverageMs: 3000,
  /** The newest entries of a channel that are searched for a program's message. */
  recentEntries: 1000,
} as const

interface AlarmHealthOptions extends CoverageOptions {
  db: Database.Database
  clock: Pick<Clock, 'monotonic'>
  liveAlarms: Pick<AlarmBoard, 'open' | 'update' | 'remainingMs'>
}

/** The console's view of alarms: counts and names, never a message's text. */
export class AlarmHealth implements AlarmHealthApi {
  readonly #o: AlarmHealthOptions
  readonly #rows: AlarmRows
  readonly #faults: Pick<FaultIndex, 'of'>
  #cached: { at: number; coverage: Promise<Coverage> } | null = null

  constructor(options: AlarmHealthOptions, faults: Pick<FaultIndex, 'of'>) {
    this.#faults = faults
    this.#o = options
    this.#rows = AlarmRows.of(options.db)
  }

  async health(caller: Caller): Promise<AlarmHealthView> {
    const { directory, liveAlarms, presence } = this.#o
    const { channels, sparse, recipients, unreachable, pagerOwners } = await this.#coverage()
    const personNo = directory.people.get(caller.personId)?.no ?? 0
    liveAlarms.update()
    const open = [...liveAlarms.open.values()].filter(
      ({ alarm }) => alarm.escalates === null && !ringsOnce(alarm),
    )
    const overdue = open
      .filter(({ alarm, routing }) => routing.silencedUntil === null && liveAlarms.remainingMs(alarm) === 0)
      .sort((a, b) => a.alarm.at - b.alarm.at)
    const joined = allowed('channels.get', caller.role)
      ? channels.filter(({ id }) => mayRead(directory.channels.get(id), personNo))
      : []
    const listsAll = allowed('channels.listAll', caller.role)
    const listed = listsAll
      ? unreachable
      : unreachable.filter(({ no }) => joined.some(({ members }) => members.has(no)))
    // Opening the console makes the caller reachable, which must not hide the gap.
    const ringsOwnChat = (id: string) =>
      joined.some((each) => each.id === id && presence.reachOf(caller.personId, each) === 'chat')
    const silent = sparse.filter(({ id, reachable }) => reachable === 0 || ringsOwnChat(id))
    const named = silent.filter(({ id }) => listsAll || joined.some((each) => each.id === id))
    return {
      open: open.length,
      taken: [...directory.channels.values()]
        .filter(({ kind }) => kind !== 'direct')
        .reduce((sum, channel) => sum + this.#faults.of(channel).byState.taken.length, 0),
      overdue: {
        total: overdue.length,
        rows: overdue.slice(0, alarmHealthRows).map((each) => this.#overdue(each, personNo, caller)),
      },
      recipients,
      unreachable: {
        total: unreachable.length,
        rows: firstByName(listed, alarmHealthRows).map(({ id, displayName }) => ({
          id,
          displayName,
          hasPager: pagerOwners.has(id),
        })),
      },
      silentChannels: { total: silent.length, rows: named.slice(0, alarmHealthRows) },
    }
  }

  async delivery(query: DeliveryQuery, caller: Caller): Promise<ChannelDelivery[]> {
    const { directory } = this.#o
    const program = directory.findPerson(query.program)
    if (!program?.can) throw new HoldfastError('not-found', 'There is no such program.')
    const callerNo = directory.people.get(caller.personId)?.no ?? 0
    return postingChannels(directory, program)
      .filter((channel) => channel.kind !== 'direct' && may('send', channel, program))
      .map((channel) => {
        const { members, unreachable, view } = reachIn(this.#o, channel)
        const { no: channelNo, head } = channel
        const afterSeq = Math.max(0, head - healthLimits.recentEntries)
        return {
          ...view,
          head,
          ...this.#rows.newestSeqs({ channelNo, senderNo: program.no }, afterSeq),
          ringsCaller: members.includes(callerNo) && !unreachable.includes(callerNo),
          sites: sitesOf(directory).flatMap((edge) =>
            isServedAt(directory, edge, channel) ? edge.name : [],
          ),
        }
      })
  }

  #coverage(): Promise<Coverage> {
    const now = this.#o.clock.monotonic()
    if (this.#cached === null || now - this.#cached.at >= healthLimits.coverageMs)
      this.#cached = { at: now, coverage: readCoverage(this.#o, this.#rows) }
    return this.#cached.coverage
  }

  #overdue(
    { alarm, ref, recipients, acknowledged }: BoardAlarm,
    personNo: number,
    { role }: Caller,
  ): OverdueAlarm {
    const { directory } = this.#o
    const channel = directory.channelsByNo.get(alarm.channelNo)
    const isReadable = accessTo(directory, alarm, personNo, () => recipients.has(personNo)) !== null
    const isChannel = channel !== undefined && channel.kind !== 'direct'
    const isNamed = channel !== undefined && seenBy({ no: personNo, role })(channel)
    return {
      channel: isNamed && isChannel ? { id: channel.id, name: channel.name ?? '' } : null,
      senderName: isNamed ? (directory.peopleByNo.get(alarm.senderNo)?.displayName ?? '') : null,
      at: alarm.at,
      recipients: recipients.size,
      acknowledged: acknowledged.size,
      message: isReadable
        ? { ...ref, seq: alarm.seq, canManage: mayManage(directory, alarm, personNo) }
        : null,
    }
  }
}
