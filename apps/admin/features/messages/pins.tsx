'use client'
import { refOf, withQueuedPins } from '@holdfast/api/client/queued'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { withdrawnText } from '@holdfast/api/contract/protocol'
import { plural, t } from '@lingui/core/macro'
import { Button, List, ListItem, Popover } from '@patternfly/react-core'
import { ThumbtackIcon } from '@patternfly/react-icons/dist/esm/icons/thumbtack-icon'
import { useMutation } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import { useToasts } from '../../components/toasts.tsx'
import { trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { noneWaiting } from './live-state.ts'
import css from './messages.module.css'
import { type AnyMessage, useQueuedPin } from './queued.tsx'
import { ReplyQuote } from './quote.tsx'
import { MenuItem } from './ui/menu.tsx'
import { useLive, useMessaging } from './use-messaging.tsx'

/** Pins a message for everybody in the channel, or unpins it; nothing for people who may not. */
export function PinItem({ entry }: { entry: AnyMessage }) {
  const { channel, seq = 0 } = entry
  const messaging = useMessaging()
  const toasts = useToasts()
  const mayPin = useLive((state) => state.channels.get(channel)?.mayPin === true)
  const isStoredPin = useLive((state) => state.channels.get(channel)?.pins?.includes(seq) === true)
  const isPinned = useQueuedPin(entry) ?? isStoredPin
  const { mutateAsync: fallback } = useMutation(trpc.messages.pin.mutationOptions())
  const onRefused = (error: Error) => {
    if (error.message !== withdrawnText) toasts.failure(failureOf(error))
  }
  const toggle = () =>
    messaging
      .pin({ channel, message: refOf(entry), pinned: !isPinned }, { fallback, onRefused })
      .catch(onRefused)
  if (!mayPin) return null
  return (
    <MenuItem icon={<ThumbtackIcon />} onSelect={() => void toggle()}>
      {isPinned ? t`Unpin` : t`Pin`}
    </MenuItem>
  )
}

/** What is pinned in the channel, the newest message first; choosing one goes to it. */
export function PinsButton({ channel, onJump }: { channel: ChannelState; onJump: (seq: number) => void }) {
  const { id } = channel
  const queue = useLive((state) => state.waiting.get(id) ?? noneWaiting)
  const pins = withQueuedPins(channel.pins ?? [], queue)
  const chosen = useRef<number | null>(null)
  const [target, setTarget] = useState<number | null>(null)
  // The popover returns the focus when it is gone; an effect of the same update comes after that.
  useEffect(() => {
    if (target === null) return
    chosen.current = null
    setTarget(null)
    onJump(target)
  }, [target, onJump])
  if (pins.length === 0) return null
  const title = plural(pins.length, { one: '# pinned message', other: '# pinned messages' })
  const label = plural(pins.length, { one: 'Show # pinned message', other: 'Show # pinned messages' })
  return (
    <Popover
      position="bottom-end"
      aria-label={t`Pinned messages`}
      headerContent={title}
      minWidth="18rem"
      onHidden={() => setTarget(chosen.current)}
      bodyContent={(hide) => (
        <List isPlain className={css.members} aria-label={t`Pinned messages`}>
          {pins.toReversed().map((message) => (
            <ListItem key={JSON.stringify(message)}>
              <ReplyQuote
                channel={id}
                message={message}
                tabIndex={0}
                onJump={(seq) => {
                  chosen.current = seq
                  hide()
                }}
              />
            </ListItem>
          ))}
        </List>
      )}
    >
      <Button variant="plain" icon={<ThumbtackIcon />} aria-label={label}>
        {pins.length}
      </Button>
    </Popover>
  )
}
