'use client'
/** Shows the operations that are queued in the outbox or at an edge node as if they were applied, and says that they are not. */
import { actsOn, type Identified, queuedPin, queuedRevision } from '@holdfast/api/client/queued'
import { editedData, type MessageData } from '@holdfast/api/contract/message-data'
import { t } from '@lingui/core/macro'
import { useShallow } from 'zustand/react/shallow'
import css from '../../../components/chat/messages.module.css'
import type { WaitingMessage } from '../../../live/outbox/operation.ts'
import { effectsIn } from '../../../live/outbox/waiting.ts'
import { useLive } from '../../../live/use-messaging.tsx'

/** A stored or queued message. */
export type AnyMessage = Identified & { channel: string; body: string; deleted?: true; data?: MessageData }

/** The queued operations that change a message. The rest of the queue does not draw it again. */
export const useQueuedChanges = (message: AnyMessage | null | undefined): WaitingMessage[] =>
  useLive(
    useShallow(({ waiting }) =>
      message
        ? effectsIn(waiting.get(message.channel)).filter(
            (each) => each.kind !== 'text' && actsOn(each, message),
          )
        : [],
    ),
  )

/** The message with its queued edit or deletion. */
export function useRevised<T extends AnyMessage | null | undefined>(message: T): T {
  const changes = useQueuedChanges(message)
  const revision = message ? queuedRevision(changes, message) : undefined
  if (!message || revision === undefined || message.deleted) return message
  const data = editedData(message.data, revision.data)
  return { ...message, body: revision.body, data, ...(revision.kind === 'delete' && { deleted: true }) }
}

export function QueuedLabels({ message }: { message: AnyMessage }) {
  const queue = useQueuedChanges(message).filter(({ unsent }) => unsent?.turn !== 'stored')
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
