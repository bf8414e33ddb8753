import type { Caller } from '@holdfast/api/contract/calls'
import type { SilencesApi, SilencesQuery, SilenceView } from '@holdfast/api/contract/silences'
import type { Part } from '../../../../data/part.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { managesAlarms } from '../../../../state/alarm-policy.ts'
import { admitReader, mayRead } from '../../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../../state/directory.ts'
import { matches, mayShelve, subjectOf } from '../../../../state/duty/silences.ts'
import { demandDevice } from '../../../identity/auth/device-policy.ts'
import type { Roster } from '../../duty/roster.ts'
import type { AlarmBoard } from '../alarm-board.ts'

interface SilenceListOptions {
  directory: Directory
  roster: Pick<Roster, 'silences'>
  clock: Pick<Clock, 'now'>
  liveAlarms: Pick<AlarmBoard, 'open'>
}

export class SilenceList implements Part, SilencesApi {
  readonly name = 'silences'
  readonly service = 'messaging'
  readonly api = { silences: this }
  readonly #o: SilenceListOptions

  constructor(options: SilenceListOptions) {
    this.#o = options
  }

  async list({ channel }: SilencesQuery, caller: Caller): Promise<{ silences: SilenceView[] }> {
    const { directory } = this.#o
    demandDevice(directory, caller)
    const me = directory.people.get(caller.personId)
    const channels =
      channel === undefined
        ? [...directory.channelsOf(me?.no ?? 0)]
        : [admitReader(directory.findChannel(channel), me)]
    const silences = channels.flatMap((each) =>
      me && mayRead(each, me.no) && each.archivedAt === null
        ? this.#views(each, { ...me, role: caller.role })
        : [],
    )
    return { silences: silences.sort((a, b) => a.until - b.until) }
  }

  #views(channel: ChannelRecord, person: PersonRecord): SilenceView[] {
    const { directory, roster, clock, liveAlarms } = this.#o
    const now = clock.now()
    return roster
      .silences(channel.id)
      .filter(({ until }) => until > now)
      .map((silence) => {
        const { id, key, reason, at, until, shelved } = silence
        const canEnd = shelved ? mayShelve(directory, { channel, person }) : managesAlarms(channel, person)
        const source = directory.people.get(silence.source ?? '')
        const open = [...liveAlarms.open.values()].filter(
          ({ ref, alarm, routing }) =>
            ref.channel === channel.id && !routing.isHeard && matches(silence, subjectOf(alarm)),
        )
        return {
          ...{
            id,
            channel: channel.id,
            channelName: channel.name ?? '',
            alarmKey: key,
            reason,
            at,
            until,
            canEnd,
          },
          source: source ? { id: source.id, name: source.name, displayName: source.displayName } : null,
          by: directory.people.get(silence.by)?.displayName ?? '',
          ...(shelved && { shelved }),
          remainingMs: until - now,
          openAlarms: open.length,
        }
      })
  }
}
