'use client'
import { queuedPin, withQueuedPins } from '@holdfast/api/client/queued'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { ThumbtackIcon } from '@patternfly/react-icons/dist/esm/icons/thumbtack-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'
import css from '../../../components/chat/messages.module.css'
import { Popup } from '../../../components/chat/popup.tsx'
import { noneWaiting } from '../../../live/live-state.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { type AnyMessage, useQueuedChanges } from './queued.tsx'
import { MessageQuote } from './quote.tsx'

/** Below a pinned message. */
export function PinnedMark({ channel, seq }: { channel: string; seq: number }) {
  const isPinned = useLive((state) => state.channels.get(channel)?.pins?.includes(seq) === true)
  if (!isPinned) return null
  return (
    <span className={css.edited}>
      <ThumbtackIcon /> {t`Pinned`}{' '}
    </span>
  )
}

/** Pins a message for everybody in the channel, or unpins it; nothing for people who may not. */
export function PinItem({ entry }: { entry: AnyMessage }) {
  const { channel, seq = 0 } = entry
  const messaging = useMessaging()
  const mayPin = useLive((state) => state.channels.get(channel)?.mayPin === true)
  const isStoredPin = useLive((state) => state.channels.get(channel)?.pins?.includes(seq) === true)
  const isPinned = queuedPin(useQueuedChanges(entry), entry) ?? isStoredPin
  const toggle = () => messaging.outbox.change(entry, { t: 'pin', pinned: !isPinned })
  if (!mayPin) return null
  return (
    <MenuItem icon={<ThumbtackIcon />} onSelect={toggle}>
      {isPinned ? t`Unpin` : t`Pin`}
    </MenuItem>
  )
}

/** What is pinned in the channel, the newest message first; choosing one goes to it. */
export function PinsButton({ channel, onJump }: { channel: ChannelState; onJump: (seq: number) => void }) {
  const { id } = channel
  const queue = useLive((state) => state.waiting.get(id) ?? noneWaiting)
  const pins = withQueuedPins(channel.pins ?? [], queue)
  if (pins.length === 0) return null
  const title = plural(pins.length, { one: '# pinned message', other: '# pinned messages' })
  const label = plural(pins.length, { one: 'Show # pinned message', other: 'Show # pinned messages' })
  return (
    <Popup
      label={t`Pinned messages`}
      trigger={(button) => (
        <IconButton label={label} icon={<ThumbtackIcon />} {...button}>
          {pins.length}
        </IconButton>
      )}
    >
      {(close) => (
        <div className={css.details}>
          <h2>{title}</h2>
          <ul className={css.members} aria-label={t`Pinned messages`}>
            {pins.toReversed().map((message) => (
              <li key={JSON.stringify(message)}>
                <MessageQuote
                  channel={id}
                  message={message}
                  tabIndex={0}
                  onJump={(seq) => {
                    close()
                    onJump(seq)
                  }}
                />
              </li>
            ))}
          </ul>
        </div>
      )}
    </Popup>
  )
}
