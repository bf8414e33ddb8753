'use client'
import { isAccessNotice, messageChangeRefusal } from '@holdfast/api/contract/permissions/messages'
import { useLive } from '../../../live/use-messaging.tsx'
import { joinedChannel, useUser } from '../../../session/use-permissions.ts'
import type { AnyMessage } from './queued.tsx'

export function useMayChange(action: 'edit' | 'delete', message: AnyMessage): boolean {
  const user = useUser()
  const facts = { isOwn: message.from === user.id, isAccessNotice: isAccessNotice(message) }
  return useLive((state) => {
    const channel = state.channels.get(message.channel)
    return channel !== undefined && messageChangeRefusal(action, user, joinedChannel(channel), facts) === null
  })
}
