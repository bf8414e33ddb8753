import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { Clock } from '../../../../platform/clock.ts'
import type { Alarm, AlarmSource } from '../../../../state/alarms/alarm.ts'
import type { Directory } from '../../../../state/directory.ts'
import { matches, type Silence, subjectOf } from '../../../../state/duty/silences.ts'
import type { Roster } from '../../duty/roster.ts'

interface Options {
  directory: Directory
  roster: Pick<Roster, 'silences'>
  clock: Pick<Clock, 'now'>
}

export const silenceFields = (directory: Directory, silence: Silence): Pick<AlarmView, 'silence'> => ({
  silence: {
    ...{ id: silence.id, reason: silence.reason, until: silence.until },
    by: directory.people.get(silence.by)?.displayName ?? '',
    ...(silence.shelved && { shelved: true }),
  },
})

/** Tells the readers of an escalation who has silenced its fault and why, because they may not be able to read that channel. */
export function originalSilence(
  { directory, roster, clock }: Options,
  source: Pick<AlarmSource, 'get'>,
  copy: Alarm,
): Pick<AlarmView, 'silence'> {
  const original = copy.escalates === null ? undefined : source.get(copy.escalates)
  if (original === undefined || original.state === 'ended' || original.help.length > 0) return {}
  const [from = '', to = ''] = [original, copy].map(
    ({ channelNo }) => directory.channelsByNo.get(channelNo)?.id,
  )
  const [silence] = roster
    .silences(from)
    .filter((each) => each.until > clock.now() && matches(each, subjectOf(original)))
    .sort((a, b) => b.until - a.until)
  if (silence === undefined) return {}
  // A target that was removed from the steps gets no new text of that channel.
  const isTarget = directory.settings
    .get(`alarms.policy.${from}`)
    .steps.some(({ targets }) => targets.includes(to))
  return silenceFields(directory, isTarget ? silence : { ...silence, reason: '' })
}
