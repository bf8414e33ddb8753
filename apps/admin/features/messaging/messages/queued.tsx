'use client'
/** Shows the operations that are queued in the outbox or at an edge node as if they were applied, and says that they are not. */
import { actsOn, type Identified, queuedPin, queuedRevision } from '@holdfast/api/client/queued'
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
  const queue = useLive((state) => state.waiting.get(message.channel) ?? noneWaiting).filter(
    (each) => each.kind !== 'text' && each.unsent?.turn !== 'stored' && actsOn(each, message),
  )
  const kind = queuedRevision(queue, message)?.kind
  const isPinned = queuedPin(queue, message)
  const labels =
    kind === 'delete'
      ? [t`(deletion queued)`]
      : [
          kind === 'edit' && t`(edit queued)`,
          isPinned !== undefined && (isPinned ? t`(pin queued)` : t`(unpin queued)`),
          queue.some((each) => each.kind === 'reaction' && each.unsent) && t`(reaction queued)`,
        ].filter(Boolean)
  if (labels.length === 0) return null
  return <span className={css.edited}> {labels.join(' ')} </span>
}
