/** Keeps the list of each program's assigned channels; see `../program-channels.ts`. */
import { maySpeakForServices } from '@holdfast/api/contract/policy'
import type { Applying } from '../applying.ts'
import { isBuiltIn } from '../built-in-programs.ts'
import type { Actor } from '../commands.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import { type History, isChosenForGroup } from '../membership-origins.ts'
import { assignedChannels, isRouted } from '../program-channels.ts'
import { storeSource } from '../store-setting.ts'

interface Addition {
  actor: Actor
  /** The actor named the program. Otherwise it came with a group, into which anybody on the staff may have put it. */
  isNamed: boolean
  wasMember: boolean
}

/**
 * Gives a program without a list the channels that it is in, unless the node routes its messages.
 * Call it before a membership changes, so that no new one is among them.
 */
export function listPresentChannels(applying: Applying): void {
  const { directory } = applying
  const unlisted = directory
    .programs()
    .filter(({ id, status }) => status !== 'erased' && directory.sources.get(id).channels === null)
    .filter((program) => !isRouted(program) && !isBuiltIn(directory, program.id))
  for (const program of unlisted.sort((a, b) => a.no - b.no)) {
    const ids = assignedChannels(directory, program).map(({ id }) => id)
    storeSource(applying, program.id, { channels: ids.sort() })
  }
}

/** Called for each account that the actor has put into a channel. Only those who manage tokens assign the channel that way. */
export function assignChannel(
  applying: Applying,
  channel: ChannelRecord,
  program: PersonRecord,
  { actor, isNamed, wasMember }: Addition,
): void {
  if (program.can === null) return
  const { directory } = applying
  const assigned = directory.sources.get(program.id).channels
  const by = directory.people.get(actor.id)
  if (assigned === null || assigned.includes(channel.id) || !(by && maySpeakForServices(by.role))) return
  const history: History = { directory, all: (sql, ...args) => applying.all(sql, ...args) }
  const groups = history.all<{ groupId: string }>(
    'SELECT groupId FROM channel_group WHERE channelId = ?',
    channel.id,
  )
  const isChosen = ({ groupId }: { groupId: string }) =>
    directory.groups.get(groupId)?.members.has(program.id) && isChosenForGroup(history, groupId, program.id)
  if (!isNamed && !groups.some(isChosen)) return
  storeSource(applying, program.id, { channels: [...assigned, channel.id] })
  // Forwarding begins with the next message. Only a webhook that returns after a removal continues with its backlog.
  if (program.pushTo !== null)
    applying.run(
      `INSERT INTO mark (channelNo, personNo, delivered) SELECT no, ?, head FROM channel WHERE id = ?
       ON CONFLICT (channelNo, personNo) DO UPDATE SET delivered = excluded.delivered WHERE ?`,
      program.no,
      channel.id,
      Number(wasMember),
    )
}

/** Called for each account that has left a channel, so that a manager cannot undo an owner's removal. */
export function unassignChannel(applying: Applying, channel: ChannelRecord, program: PersonRecord): void {
  if (program.can === null) return
  const assigned = applying.directory.sources.get(program.id).channels
  if (assigned?.includes(channel.id))
    storeSource(applying, program.id, { channels: assigned.filter((id) => id !== channel.id) })
}
