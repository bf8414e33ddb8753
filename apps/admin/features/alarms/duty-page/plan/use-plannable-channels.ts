'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { dutyCreateRefusal } from '@holdfast/api/contract/permissions/duty'
import { useLive } from '../../../../live/use-messaging.tsx'
import { useUser } from '../../../../session/use-permissions.ts'

/** The channels in which the user may create a duty role. */
export function usePlannableChannels(): ChannelState[] {
  const user = useUser()
  const channels = useLive((state) => state.channels)
  return [...channels.values()].filter((each) => dutyCreateRefusal(user, each) === null)
}
