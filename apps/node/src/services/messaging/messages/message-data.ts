/** Completes the `data` of a message or an edit before it is proposed. */

import { isTimeCritical } from '@holdfast/api/client/text-first'
import { ownText } from '@holdfast/api/contract/forwarding'
import { limits } from '@holdfast/api/contract/limits'
import {
  atSign,
  channelAliases,
  channelMention,
  findMentions,
  type Mentions,
  mentionTargets,
} from '@holdfast/api/contract/mentions'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { priorities } from '@holdfast/api/contract/names'
import { carriesMessageData } from '@holdfast/api/contract/operations'
import type { Directory } from '../../../state/directory.ts'
import { byLdapLogin } from '../../../state/directory-indexes.ts'
import type { Operation } from '../../../state/operations/codec.ts'
import type { TargetRow } from '../../../state/operations/target.ts'

/** The message that an operation answers or edits. */
export type Target = Pick<TargetRow, 'sender' | 'data'>

export interface RoleMention {
  id: string
  /** Person numbers. */
  holders: number[]
  /** The channel is the role's own, or rings it first. Without a holder there, the mention addresses all members. */
  servesChannel: boolean
}

/** The duty roles and silences, as far as operations depend on them. */
export interface DutyContext {
  mention(handle: string, channelId: string): RoleMention | undefined
  /** Adds the data that the state machine cannot compute, or that a queued message needs. */
  complete(operation: Operation): Operation
}

/** Adds the mentions. */
export function withMessageData(
  directory: Directory,
  operation: Operation,
  target?: Target,
  duty?: DutyContext,
): Operation {
  const { name, body, data } = operation
  if ((data === undefined && target === undefined && !atSign.test(body)) || !carriesMessageData(name))
    return operation
  const named = resolveMentions(directory, operation, duty)
  const mentions =
    name === 'edit' ? afterEdit(named, operation, target) : withReply(named, directory, operation, target)
  return mentions === undefined ? operation : { ...operation, data: { ...data, mentions } }
}

/** Drops `threadOnly` from a message that the whole channel must see. */
export function withValidThreadOnly(operation: Operation): Operation {
  if (operation.data?.threadOnly === undefined) return operation
  const { threadOnly: _, ...data }: MessageData = operation.data
  const isReply = operation.target !== null || operation.queued !== undefined
  const isForAll =
    isTimeCritical({ ...data, priority: priorities[operation.priority] }) || data.mentions?.channel
  if (isReply && !isForAll) return operation
  return { ...operation, data: Object.keys(data).length === 0 ? undefined : data }
}

/** A program is left out, because 2 programs that answer mentions would answer each other forever. */
function withReply(
  named: Mentions | undefined,
  directory: Directory,
  { personNo }: Operation,
  target?: Target,
): Mentions | undefined {
  const author = directory.peopleByNo.get(target?.sender ?? 0)
  return author?.kind === 'person' && author.no !== personNo ? { ...named, repliedTo: author.id } : named
}

/** Records the edit that added each mention, so that it notifies once, even if further edits follow before a pager reconnects. */
function afterEdit(
  named: Mentions | undefined,
  { clientId }: Operation,
  target?: Target,
): Mentions | undefined {
  const previous: Mentions = JSON.parse(target?.data ?? '{}').mentions ?? {}
  const known = new Set(mentionTargets(previous))
  const added = mentionTargets(named).flatMap((id) => {
    const edit = known.has(id) ? previous.added?.[id] : clientId
    return edit === undefined ? [] : [[id, edit]]
  })
  const { repliedTo } = previous
  if (named === undefined && repliedTo === undefined) return undefined
  return {
    ...named,
    ...(repliedTo && { repliedTo }),
    ...(added.length > 0 && { added: Object.fromEntries(added) }),
  }
}

/** A group is stored by its ID, so the size of a message does not depend on the number of people that it addresses. */
function resolveMentions(
  directory: Directory,
  { body, channelNo, personNo }: Operation,
  duty: DutyContext | undefined,
): Mentions | undefined {
  // An alarm's text is not addressed to anybody: "root@channel" or "@reboot" may occur in any log line.
  if (!atSign.test(body) || directory.peopleByNo.get(personNo)?.can?.includes('device')) return undefined
  const { id: channelId = '', members } = directory.channelsByNo.get(channelNo) ?? {}
  const roles = new Map<string, RoleMention>()
  let groupIds: Map<string, string> | undefined
  const found = findMentions(ownText(body), (name) => {
    if (name === channelMention) return channelMention
    const person = directory.personNamed(name)
    if (person !== undefined && members?.has(person.no)) return person.id
    groupIds ??= new Map([...directory.groups.values()].map(({ name, id }) => [name, id]))
    if (groupIds.has(name)) return groupIds.get(name)
    const role = duty?.mention(name, channelId)
    if (role !== undefined) {
      roles.set(role.id, { ...role, holders: role.holders.filter((no) => members?.has(no)) })
      return role.id
    }
    // The name of somebody outside the channel is neither an alias nor split into a shorter name.
    if (person !== undefined) return null
    // A user who was renamed in the directory keeps the account's name.
    const renamed = directory.people
      .where(byLdapLogin, name)
      .find(({ no, status }) => status === 'active' && members?.has(no))
    if (renamed !== undefined && !channelAliases.includes(name)) return renamed.id
    return channelAliases.includes(name) ? channelMention : undefined
  })
  const targets = new Map(found.flatMap(({ name, target }) => (target === null ? [] : [[name, target]])))
  if (targets.size === 0) return undefined
  const isForChannel =
    [...targets.values()].includes(channelMention) ||
    [...roles.values()].some(({ holders, servesChannel }) => servesChannel && holders.length === 0)
  const named = [...targets].filter(([, id]) => id !== channelMention).slice(0, limits.messageMentions)
  const ids = named.map(([, id]) => id)
  const holders = ids
    .flatMap((id) => roles.get(id)?.holders ?? [])
    .flatMap((no) => directory.peopleByNo.get(no)?.id ?? [])
  const people = [...new Set([...ids.filter((id) => directory.people.has(id)), ...holders])]
  const groups = ids.filter((id) => directory.groups.has(id))
  return {
    ...(people.length > 0 && { people }),
    ...(holders.length > 0 && { holders: [...new Set(holders)] }),
    ...(groups.length > 0 && { groups }),
    ...(isForChannel && { channel: true }),
    ...(named.length > 0 && { names: Object.fromEntries(named) }),
  }
}
