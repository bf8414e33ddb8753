'use client'
import type { SilenceView } from '@holdfast/api/contract/silences'
import { plural, t } from '@lingui/core/macro'
import { isolated } from '../alarms/alarm-state.tsx'
import css from '../alarms/alarms.module.css'
import { GuardedButton } from '../alarms/guarded-button.tsx'
import { momentText } from '../duty/duty-text.ts'
import { useOperation } from '../use-operation.ts'
import { useSilences } from './use-silences.ts'

export const silenceTitle = ({ source, alarmKey }: SilenceView): string =>
  [source?.displayName, alarmKey].flatMap((part) => (part ? isolated(part) : [])).join(' · ')

export function SilenceList({ silences, showsChannel }: { silences: SilenceView[]; showsChannel?: boolean }) {
  useSilences({ isLive: true })
  const perform = useOperation()
  return (
    <ul>
      {silences.map((silence, index) => {
        const { id, channel, openAlarms } = silence
        return (
          <li key={`${channel} ${id}`} className={css.card} data-listed data-tone="open">
            <div className={css.state}>
              <p className={css.text}>{silenceTitle(silence)}</p>
              <p>
                <bdi>{silence.reason}</bdi>
              </p>
              <div className={css.facts}>
                <span>{t`Silenced by ${{ name: isolated(silence.by) }} until ${{ time: momentText(silence.until) }}`}</span>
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
                >{t`End maintenance`}</GuardedButton>
              )}
            </div>
          </li>
        )
      })}
    </ul>
  )
}
