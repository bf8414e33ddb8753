import type { AlarmReportApi, AlarmReportQuery } from '@holdfast/api/contract/alarm-report'
import { type AlarmReport, alarmReportLimits } from '@holdfast/api/contract/alarm-report-view'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { zoneWarningOf } from '@holdfast/api/contract/time-zone'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { AlarmStatistics } from '../../../reader/alarm-statistics.ts'
import type { Searcher } from '../../../reader/searcher.ts'
import { admitReader, firstReadable, mayRead } from '../../../state/conversation.ts'
import type { Directory } from '../../../state/directory.ts'
import { demandDevice } from '../../identity/auth/device-policy.ts'
import type { Budgets } from '../../messaging/budgets/budgets.ts'
import type { AlarmBoard } from '../runtime/alarm-board.ts'
import { periodOf } from './period.ts'

interface AlarmReportOptions {
  directory: Directory
  clock: Pick<Clock, 'now'>
  standing: Pick<Standing, 'remoteCore'>
  searcher: Pick<Searcher, 'askFor'>
  budgets: Pick<Budgets, 'demand' | 'hold' | 'spend'>
  liveAlarms: Pick<AlarmBoard, 'overlay' | 'update'>
}

/** Answers `alarms.report` from this node's replica. See DESIGN.md. */
export class AlarmReportService implements Part, AlarmReportApi {
  readonly name = 'alarm-report'
  readonly service = 'messaging'
  readonly api = { alarmReport: this }
  readonly #o: AlarmReportOptions

  constructor(options: AlarmReportOptions) {
    this.#o = options
  }

  async get(query: AlarmReportQuery, caller: Caller): Promise<AlarmReport> {
    const { directory, clock, standing, budgets } = this.#o
    demandDevice(directory, caller)
    budgets.demand('searching', caller.personId, 0)
    const startedAt = performance.now()
    const { from, to, dates, boundaries } = periodOf(query, clock.now())
    budgets.spend('searching', caller.personId, performance.now() - startedAt)
    const firstSeqs = this.#firstSeqs(query, caller)
    const { total, days, sources, floods, longStanding } = await this.#count(firstSeqs, boundaries, caller)
    const current = this.#firstSeqs(query, caller)
    if ([...firstSeqs].some(([no, seq]) => (current.get(no) ?? Infinity) > seq))
      throw new HoldfastError('busy', 'The history that you may read has just changed. Try again.')
    return {
      from,
      to,
      timeZone: query.timeZone,
      ...zoneWarningOf(query.timeZone),
      partial: standing.remoteCore !== null,
      total,
      days: days.map((figures, index) => ({ date: dates[index]!, ...figures })),
      sources: sources.map(({ senderNo, ...figures }) => ({ ...this.#source(senderNo), ...figures })),
      floods,
      longStanding: {
        count: longStanding.count,
        longest: longStanding.longest.map(({ channelNo, senderNo, ...fault }) => {
          const { id = '', name = null, kind } = directory.channelsByNo.get(channelNo) ?? {}
          const channelName = kind === 'direct' ? null : name
          return { channel: id, channelName, source: this.#source(senderNo), ...fault }
        }),
      },
    }
  }

  #source(senderNo: number) {
    const { id = '', name = '', displayName = '' } = this.#o.directory.peopleByNo.get(senderNo) ?? {}
    return { id, name, displayName }
  }

  /** The first sequence that the caller may read, by channel number. */
  #firstSeqs({ channel }: AlarmReportQuery, { personId }: Caller): Map<number, number> {
    const { directory } = this.#o
    const person = directory.people.get(personId)
    const personNo = person?.no ?? 0
    const channels =
      channel === undefined
        ? [...directory.channelsOf(personNo)].filter((each) => mayRead(each, personNo))
        : [admitReader(directory.findChannel(channel), person)]
    return new Map(channels.map((each) => [each.no, firstReadable(each, personNo)]))
  }

  async #count(
    firstSeqs: Map<number, number>,
    boundaries: number[],
    { personId }: Caller,
  ): Promise<AlarmStatistics> {
    const { searcher, budgets, liveAlarms } = this.#o
    using slot = new DisposableStack()
    slot.defer(budgets.hold('searches', personId))
    liveAlarms.update()
    const queued = [...liveAlarms.overlay.alarms.values()]
    const maxAlarms = alarmReportLimits.alarms
    const question = { firstSeqs, boundaries, queued, maxAlarms, now: this.#o.clock.now() }
    const { statistics, ms } = await searcher.askFor(personId, 'alarmStatistics', question)
    budgets.spend('searching', personId, ms)
    if (statistics !== null) return statistics
    throw new HoldfastError(
      'bad-request',
      `This period has more than ${maxAlarms} alarms. Choose a shorter period or 1 channel.`,
    )
  }
}
