'use client'
import { isAccessNotice, messageChangeRefusal } from '@holdfast/api/contract/permissions/messages'
import { dismissalRefusal } from '@holdfast/api/contract/permissions/sources'
import { useAlarms } from '../../../live/alarms/use-alarms.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { useUser } from '../../../session/use-permissions.ts'
import type { AnyMessage } from './queued.tsx'

export function useMayChange(action: 'edit' | 'delete', message: AnyMessage): boolean {
  const user = useUser()
  const isClosedEscalation = useAlarms(
    (_, store) =>
      message.seq !== undefined &&
      message.data?.escalates !== undefined &&
      Boolean(store?.of(message)?.closed),
  )
  const facts = {
    isOwn: message.from === user.id,
    isAccessNotice: isAccessNotice(message),
    isClosedEscalation,
  }
  const source = useAlarms((_, store) => store?.of(message)?.source)
  const isKept = dismissalRefusal(user, { source }) !== null
  return useLive((state) => {
    const channel = state.channels.get(message.channel)
    return channel !== undefined && !isKept && messageChangeRefusal(action, user, channel, facts) === null
  })
}
