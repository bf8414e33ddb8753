'use client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { faultLimits } from '@holdfast/api/contract/fault-list'
import type { SilenceView } from '@holdfast/api/contract/silences'
import { plural, t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { Fragment } from 'react'
import { trpc } from '../../../lib/api.ts'
import { shorten } from '../../../lib/text/shorten.ts'
import { isolated, shownName } from '../../../lib/text/shown-name.ts'
import { useAlarms } from '../../../live/alarms/use-alarms.ts'
import { momentText } from '../../../live/duty/duty-text.ts'
import { useEntryText } from '../../../live/use-entry-text.ts'
import { useOperation } from '../../../live/use-operation.ts'
import css from '../card/alarms.module.css'
import { GuardedButton } from '../card/guarded-button.tsx'

const previewCharacters = 80

/** The key of a fault that only its text identifies is a hash. */
const isHashed = (key: string | null): boolean => /^text:\S{16,}$/.test(key ?? '')

function silenceTitle({ source, alarmKey }: SilenceView): string {
  const parts = isHashed(alarmKey) ? [] : (alarmKey?.split('\n') ?? [])
  // A device's key starts with its name.
  const fault = parts[0] === source?.name ? parts.slice(1) : parts
  return [source?.displayName, ...fault].flatMap((part) => (part ? isolated(part) : [])).join(' · ')
}

export function silencesTitle(silences: readonly SilenceView[]): string {
  if (silences.every(({ shelved }) => shelved)) return t`Shelved`
  return silences.some(({ shelved }) => shelved) ? t`Maintenance and shelved faults` : t`Maintenance`
}

/** Names a shelved fault by the current text of its alarm, because its key may mean nothing to a reader. */
function SilenceName({ silence }: { silence: SilenceView }) {
  const { channel, source, alarmKey, shelved } = silence
  const isOneFault = shelved === true || isHashed(alarmKey)
  const isNamed = (each: AlarmView) =>
    isOneFault &&
    each.channel === channel &&
    each.from === source?.id &&
    (each.alarmKey ?? each.shelveKey) === alarmKey
  const query = { state: 'silenced' as const, channels: [channel], limit: faultLimits.pageRows }
  const { data } = useQuery(trpc.alarms.faults.queryOptions(query, { enabled: isOneFault }))
  // An event that has ended is not listed, but this tab may know its alarm.
  const known = useAlarms(({ all }) => all.find(isNamed))
  const alarm = data?.faults.find(isNamed) ?? known
  const text = useEntryText(alarm?.text ?? '', alarm)
  if (!source || text === '') return silenceTitle(silence) || `#${silence.channelName}`
  return [source.displayName, shorten(text, previewCharacters, 1)].map(isolated).join(' · ')
}

/** The separator is no comma, because a fault's text may have one. */
export const SilenceNames = ({ silences }: { silences: readonly SilenceView[] }) =>
  silences.map((silence, index) => (
    <Fragment key={`${silence.channel} ${silence.id}`}>
      {index > 0 && ' | '}
      <SilenceName silence={silence} />
    </Fragment>
  ))

export function SilenceList({ silences, showsChannel }: { silences: SilenceView[]; showsChannel?: boolean }) {
  const perform = useOperation()
  return (
    <ul>
      {silences.map((silence, index) => {
        const { id, channel, openAlarms, shelved } = silence
        const [name, time] = [isolated(shownName(silence.by)), momentText(silence.until)]
        return (
          <li key={`${channel} ${id}`} className={css.card} data-listed>
            <div className={css.state}>
              <p className={css.text}>
                <SilenceName silence={silence} />{' '}
              </p>
              <p>
                <bdi>{silence.reason}</bdi>
              </p>
              <div className={css.facts}>
                <span>
                  {shelved ? t`Shelved by ${name} until ${time}` : t`Maintenance by ${name} until ${time}`}
                </span>
                {showsChannel && <bdi>#{silence.channelName}</bdi>}
                {openAlarms > 0 && (
                  <b>
                    {plural(openAlarms, {
                      one: '# open alarm rings at the end',
                      other: '# open alarms ring at the end',
                    })}
                  </b>
                )}
              </div>
            </div>
            <div className={css.buttons}>
              {silence.canEnd && (
                <GuardedButton
                  position={index}
                  onClick={() => perform({ t: 'endSilence', channel, silence: id })}
                >
                  {shelved ? t`Unshelve` : t`End maintenance`}
                </GuardedButton>
              )}
            </div>
          </li>
        )
      })}
    </ul>
  )
}
