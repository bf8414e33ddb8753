import type { Api } from '@holdfast/api/client/api'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { ownText } from '@holdfast/api/contract/forwarding'
import { atSign, findMentions } from '@holdfast/api/contract/mentions'
import { note } from '../output.ts'
import { changeTimeoutMs } from './conversation.ts'

/** Warns of each mentioned duty role without a holder in the conversation. The message is sent, so a failed query is ignored. */
export async function tellOfUnreachedRoles(api: Api, channel: string, text: string): Promise<void> {
  if (!atSign.test(text)) return
  const options = { signal: AbortSignal.timeout(changeTimeoutMs) }
  const { roles = [] } = (await api.duty.list.query(undefined, options).catch(() => null)) ?? {}
  const mentions = findMentions(ownText(text), (name) => roles.find(({ handle }) => handle === name))
  if (mentions.length === 0) return
  const found = await api.channels.get.query({ id: channel }, options).catch(() => null)
  for (const role of new Set(mentions.map(({ target }) => target)))
    if (found && !found.members.some(({ id }) => role.holders.some((holder) => holder.id === id)))
      note(`holdfast: ${warningOf(role, channel)}`)
}

function warningOf({ name, people, ...role }: DutyRoleView, channel: string): string {
  if (role.channel?.id === channel || role.ringsFirstIn.includes(channel))
    return `Nobody here is on duty as ${name}, so the mention notifies the whole channel.`
  if (people.length === 0) return `Nobody is on duty as ${name}, so the mention reaches nobody.`
  const addressees = people.map((each) => `@${each}`).join(',')
  return `No holder of ${name} is in this conversation, so the mention reaches nobody. To write to them: holdfast send ${addressees} TEXT`
}
