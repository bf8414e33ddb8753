/** Who may create, plan and release a duty role. `channel` is the role's channel. */
import { dutyLimits } from '../duty-limits.ts'
import { msg } from '../node-text.ts'
import { managesAllChannels, managesChannel, type User, type UserChannel } from './facts.ts'
import { conversationRefusal } from './messages.ts'
import { forbidden, type Refusal } from './refusal.ts'

/** @param people of an override, which any member may change if it names only that member */
export function dutyPlanRefusal(
  user: User,
  channel: UserChannel,
  people?: readonly string[],
): Refusal | null {
  if (managesChannel(user, channel) || people?.every((id) => id === user.id)) return null
  return forbidden(
    people
      ? msg`Only a manager of the channel may change other people's overrides.`
      : msg`Only a manager of the channel may change its duty roles.`,
  )
}

export const dutyCreateRefusal = (user: User, channel: UserChannel): Refusal | null =>
  conversationRefusal('change', user, channel) ?? dutyPlanRefusal(user, channel)

/** @param created the number of existing duty roles that the user has created */
export const dutyQuotaRefusal = (user: User, created: number): Refusal | null =>
  created < dutyLimits.rolesPerManager || managesAllChannels(user)
    ? null
    : {
        code: 'too-many',
        text: msg`You can create at most ${dutyLimits.rolesPerManager} duty roles. Remove one, or ask an operator to create this one.`,
      }

/** @param holder the ID of the person who took the role */
export const dutyReleaseRefusal = (user: User, channel: UserChannel, holder: string): Refusal | null =>
  holder === user.id || managesChannel(user, channel)
    ? null
    : forbidden(msg`Only a manager of the channel may release a role that someone else took.`)
