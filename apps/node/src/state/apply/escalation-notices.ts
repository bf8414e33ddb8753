/** Tells a channel who receives its alarms without being a member. Only managers can read the escalation steps. */
import { joinTexts, msg, type NodeText, personValue } from '@holdfast/api/contract/node-text'
import type { Applying } from '../applying.ts'
import { isMember } from '../conversation.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import { append, writtenByNode } from './entries.ts'

/** A notice's client ID lists the numbers of its people, so that an erasure can find their names. */
const namesPerNotice = 5

/** Matches the text before, of and after the names. */
export const escalationNoticePattern =
  /^(Unanswered alarms escalate to people outside this channel: )(.+)(\. They receive the text of those alarms\.)$/s

export function announceRecipients(
  applying: Applying,
  channelId: string,
  {
    by,
    people,
    channels = [],
  }: { by: PersonRecord; people: readonly string[]; channels?: readonly string[] },
): void {
  const { directory } = applying
  const channel = directory.channels.get(channelId)
  if (channel === undefined || channel.kind === 'open') return
  const post = (suffix: readonly (number | string)[], text: NodeText) => {
    const clientId = ['added', applying.auditSeq, channel.no, ...suffix].join('-')
    append(applying, { channel, person: by, clientId, kind: 'notice', ...writtenByNode(text) })
  }
  const outside = [...new Set(people)]
    .flatMap((id) => directory.people.get(id) ?? [])
    .filter(({ no }) => !isMember(channel, no))
  while (outside.length > 0) {
    const named = outside.splice(0, namesPerNotice)
    const names = joinTexts(named.map(personValue), ', ')
    post(
      named.map(({ no }) => no),
      msg`Unanswered alarms escalate to people outside this channel: ${names}. They receive the text of those alarms.`,
    )
  }
  const others = [...new Set(channels)]
    .filter((id) => id !== channelId)
    .map((id) => `#${directory.channels.get(id)?.name}`)
  if (others.length > 0)
    post(
      ['channels'],
      msg`Unanswered alarms escalate to the members of ${others.join(', ')}. They receive the text of those alarms.`,
    )
}

/** Tells a channel that another one may ring it. */
export function announceTarget(
  applying: Applying,
  { target, source, by }: { target: ChannelRecord; source: ChannelRecord; by: PersonRecord },
): void {
  append(applying, {
    channel: target,
    person: by,
    clientId: ['target', applying.auditSeq, target.no].join('-'),
    kind: 'notice',
    ...writtenByNode(msg`Unanswered alarms of #${source.name ?? ''} now escalate to this channel.`),
  })
}

/** Revokes the notices of `announceRecipients` and `announceTarget`. @param ids the people and channels that no step names any more */
export function announceRemovedTargets(
  applying: Applying,
  { source, ids, by }: { source: ChannelRecord; ids: readonly string[]; by: PersonRecord },
): void {
  const { directory } = applying
  const post = (channel: ChannelRecord, text: NodeText) => {
    const clientId = ['untarget', applying.auditSeq, channel.no, channel.head].join('-')
    append(applying, { channel, person: by, clientId, kind: 'notice', ...writtenByNode(text) })
  }
  const targets = ids.filter((id) => id !== source.id).flatMap((id) => directory.channels.get(id) ?? [])
  for (const target of targets.filter(({ kind }) => kind === 'announcement'))
    post(target, msg`Unanswered alarms of #${source.name ?? ''} no longer escalate to this channel.`)
  if (source.kind === 'open') return
  const outside = ids
    .flatMap((id) => directory.people.get(id) ?? [])
    .filter(({ no, status }) => status !== 'erased' && !isMember(source, no))
  while (outside.length > 0) {
    const names = joinTexts(outside.splice(0, namesPerNotice).map(personValue), ', ')
    post(source, msg`Unanswered alarms no longer escalate to ${names}.`)
  }
  if (targets.length > 0) {
    const channels = targets.map(({ name }) => `#${name}`).join(', ')
    post(source, msg`Unanswered alarms no longer escalate to the members of ${channels}.`)
  }
}

/** People whom someone else named in a step keep receiving alarms after they have left the channel. */
export function announceFormerMembers(applying: Applying, channelId: string, left: readonly string[]): void {
  const { directory } = applying
  const { senderId, steps, authors } = directory.settings.get(`alarms.policy.${channelId}`)
  const by = directory.people.get(senderId ?? '')
  const people = steps
    .flatMap((step) => step.people)
    .filter(
      (id) => left.includes(id) && !left.includes(authors?.[id]?.byRole ?? '') && authors?.[id]?.by !== id,
    )
  if (by !== undefined) announceRecipients(applying, channelId, { by, people })
}
