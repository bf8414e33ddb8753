'use client'
import type { SilenceView } from '@holdfast/api/contract/silences'
import { plural, t } from '@lingui/core/macro'
import { shorten } from '../../../lib/text/shorten.ts'
import { shownName } from '../../../lib/text/shown-name.ts'
import { useOperation } from '../../../live/use-operation.ts'
import { isolated } from '../card/alarm-state.tsx'
import css from '../card/alarms.module.css'
import { GuardedButton } from '../card/guarded-button.tsx'
import { useAlarms } from '../store/use-alarms.ts'
import { momentText } from './duty-text.ts'

const previewCharacters = 80

/** The key of a fault that only its text identifies is a hash. */
const isHashed = (key: string | null): boolean => /^text:\S{16,}$/.test(key ?? '')

export function silenceTitle({ source, alarmKey }: SilenceView): string {
  const parts = isHashed(alarmKey) ? [] : (alarmKey?.split('\n') ?? [])
  // A device's key starts with its name.
  const fault = parts[0] === source?.name ? parts.slice(1) : parts
  return [source?.displayName, ...fault].flatMap((part) => (part ? isolated(part) : [])).join(' · ')
}

export function silencesTitle(silences: readonly SilenceView[]): string {
  if (silences.every(({ shelved }) => shelved)) return t`Shelved`
  return silences.some(({ shelved }) => shelved) ? t`Maintenance and shelved faults` : t`Maintenance`
}

/** The text of the fault that a hashed key names, if this tab knows its alarm. */
function FaultText({ silence: { channel, source, alarmKey } }: { silence: SilenceView }) {
  const text = useAlarms(
    ({ all }) =>
      all.find((each) => each.channel === channel && each.from === source?.id && each.shelveKey === alarmKey)
        ?.text,
  )
  return (
    text && (
      <>
        {' '}
        · <bdi>{shorten(text, previewCharacters, 1)}</bdi>
      </>
    )
  )
}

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
                {silenceTitle(silence)}
                {isHashed(silence.alarmKey) && <FaultText silence={silence} />}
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
