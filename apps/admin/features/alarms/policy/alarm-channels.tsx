'use client'
import { t } from '@lingui/core/macro'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { urgencyOf } from '../send/alarm-control.tsx'
import css from './alarm-policy.module.css'

const collator = new Intl.Collator(undefined, { numeric: true })

/** The channels in which the user may post. Each opens with its message field set to Alarm, so no conversation may be open yet. */
export function AlarmChannels({ onChosen }: { onChosen: () => void }) {
  const messaging = useMessaging()
  const channels = [...useLive((state) => state.channels).values()]
    .filter(({ kind, mayPost, archived }) => kind !== 'direct' && mayPost && !archived)
    .sort((a, b) => collator.compare(channelTitle(a), channelTitle(b)))
  const write = (id: string) => {
    const { outbox } = messaging
    outbox.changeDraft(id, { urgency: urgencyOf('alarm', outbox.draft(id).urgency) })
    onChosen()
    changeQuery(paths.messages(id))
  }
  return (
    <>
      <p className={css.help}>
        {channels.length > 0
          ? t`To write an alarm, choose the channel whose members should be rung.`
          : t`You cannot post in any channel. Send the alarm in a direct message, with “+” beside the message field.`}
      </p>
      <ul className={css.rows}>
        {channels.map((channel) => (
          <li key={channel.id}>
            <button type="button" className={css.choice} onClick={() => write(channel.id)}>
              <bdi>#{channelTitle(channel)}</bdi>
            </button>
          </li>
        ))}
      </ul>
    </>
  )
}
