'use client'
/** Shows the operations that are queued at an edge node as if the core had applied them, and says that it has not. */
import { type Identified, queuedPin, queuedRevision } from '@holdfast/api/client/queued'
import { editedData, type MessageData } from '@holdfast/api/contract/message-data'
import { t } from '@lingui/core/macro'
import css from '../../../components/chat/messages.module.css'
import { noneWaiting } from '../../../live/live-state.ts'
import { useLive } from '../../../live/use-messaging.tsx'

/** A stored or queued message. */
export type AnyMessage = Identified & { channel: string; body: string; deleted?: true; data?: MessageData }

const useRevision = (message: AnyMessage | null | undefined) =>
  useLive((state) =>
    message ? queuedRevision(state.waiting.get(message.channel) ?? noneWaiting, message) : undefined,
  )

/** Whether a queued operation pins or unpins the message; undefined: none does. */
export const useQueuedPin = (message: AnyMessage) =>
  useLive((state) => queuedPin(state.waiting.get(message.channel) ?? noneWaiting, message))

/** The message with its queued edit or deletion. */
export function useRevised<T extends AnyMessage | null | undefined>(message: T): T {
  const revision = useRevision(message)
  if (!message || revision === undefined || message.deleted) return message
  const data = editedData(message.data, revision.data)
  return { ...message, body: revision.body, data, ...(revision.kind === 'delete' && { deleted: true }) }
}

export function QueuedLabels({ message }: { message: AnyMessage }) {
  const kind = useRevision(message)?.kind
  const isPinned = useQueuedPin(message)
  if (kind === 'delete') return <span className={css.edited}>{t`(deletion queued)`}</span>
  return (
    <>
      {kind === 'edit' && <span className={css.edited}> {t`(edit queued)`} </span>}
      {isPinned !== undefined && (
        <span className={css.edited}> {isPinned ? t`(pin queued)` : t`(unpin queued)`} </span>
      )}
    </>
  )
}
