'use client'
import type { ChannelState } from '@holdfast/api/contract/frames'
import type { User, UserChannel } from '@holdfast/api/contract/permissions/facts'
import { useSession } from './use-session.ts'

/** The signed-in person, as the input of the permission rules. */
export function useUser(): User {
  const { personId, role } = useSession()
  return { id: personId, role }
}

/** The live state has only the user's own channels. A node before 0.5.0 omits the channel role. */
export const joinedChannel = (state: ChannelState): UserChannel => ({ myRole: 'member', ...state })
