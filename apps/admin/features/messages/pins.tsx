'use client'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { Button, List, ListItem, Popover } from '@patternfly/react-core'
import { ThumbtackIcon } from '@patternfly/react-icons/dist/esm/icons/thumbtack-icon'
import { useMutation } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import { useToasts } from '../../components/toasts.tsx'
import { trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import css from './messages.module.css'
import { ReplyQuote } from './quote.tsx'
import { ToolButton } from './tool-button.tsx'
import { useLive } from './use-messaging.tsx'

/** Pins a message for everybody in the channel, or unpins it; nothing for people who may not. */
export function PinTool({ entry, tabIndex }: { entry: Entry; tabIndex: number }) {
  const { channel, seq } = entry
  const toasts = useToasts()
  const mayPin = useLive((state) => state.channels.get(channel)?.mayPin === true)
  const isPinned = useLive((state) => state.channels.get(channel)?.pins?.includes(seq) === true)
  const pin = useMutation(
    trpc.messages.pin.mutationOptions({ onError: (error) => toasts.failure(failureOf(error)) }),
  )
  if (!mayPin) return null
  return (
    <ToolButton
      label={isPinned ? t`Unpin` : t`Pin`}
      icon={<ThumbtackIcon />}
      tabIndex={tabIndex}
      isDisabled={pin.isPending}
      onClick={() => pin.mutate({ channel, seq, pinned: !isPinned })}
    />
  )
}

/** What is pinned in the channel, the newest message first; choosing one goes to it. */
export function PinsButton({ channel, onJump }: { channel: ChannelState; onJump: (seq: number) => void }) {
  const { id, pins = [] } = channel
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
          {pins.toReversed().map((seq) => (
            <ListItem key={seq}>
              <ReplyQuote
                channel={id}
                seq={seq}
                tabIndex={0}
                onJump={() => {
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
