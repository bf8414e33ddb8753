/** Opening direct channels: at the core, at an edge node during an outage, and for undelivered messages. */

import { refusalOf } from '@holdfast/api/contract/access'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type { Proposer } from '../../../log/proposer.ts'
import { demandDirectMember } from '../../../state/apply/channels.ts'
import type { Actor } from '../../../state/commands.ts'
import { directChannelId, findDirect, isDirectGroup } from '../../../state/direct-pairs.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { isProvisional } from '../../../state/keys.ts'

const maxProvisional = 10_000

/** Returns a function that finds the addressee of a derived channel id. Its first call computes 1 hash per person. */
export function addresseesOf(
  { people }: Directory,
  personId: string,
): (channelId: string) => PersonRecord | undefined {
  let byId: Map<string, PersonRecord> | undefined
  return (channelId) => {
    byId ??= new Map([...people.values()].map((peer) => [directChannelId(personId, peer.id), peer]))
    return byId.get(channelId)
  }
}

/**
 * The id of the actor's direct channel with a person, which is created if there is none.
 * @throws HoldfastError
 */
export async function openDirect(
  { directory, proposer }: { directory: Directory; proposer: Pick<Proposer, 'propose'> },
  actor: Actor,
  peerId: string,
): Promise<string> {
  const { role = 'member', can } = directory.people.get(actor.id) ?? {}
  // A forwarded write or an undelivered message has not passed the API's check for this procedure.
  // The alarm program opens a conversation for its first duty notice.
  const refusal = refusalOf('channels.direct', { role, ...(can && { can }) })
  if (refusal !== null && actor.id !== directory.settings.get('alarms.sender')) throw refusal
  return (await proposer.propose('channel.direct', actor, {
    id: directChannelId(actor.id, peerId),
    people: [actor.id, peerId],
    retentionDays: facilitySettings(directory).defaultRetentionDays,
  })) as string
}

/** The direct channel of a person with exactly these others. */
export function findDirectGroup(
  directory: Directory,
  self: PersonRecord,
  others: readonly string[],
): ChannelRecord | undefined {
  return [...directory.channelsOf(self.no)].find(
    (channel) =>
      isDirectGroup(channel) &&
      channel.members.size === others.length + 1 &&
      others.every((id) => channel.members.has(directory.people.get(id)?.no ?? 0)),
  )
}

/**
 * Checks a new direct conversation at an edge node whose link is down, where no state machine does.
 * @throws HoldfastError
 */
export function demandProvisional(directory: Directory, personId: string, peerId: string): void {
  if (findDirect(directory, personId, peerId)) return
  const peer = directory.people.get(peerId)
  if (peer) demandDirectMember(peer)
  if ([...directory.channelsByNo.keys()].filter(isProvisional).length >= maxProvisional)
    throw new HoldfastError(
      'too-many',
      msg`A site can start at most ${maxProvisional} direct conversations during an outage.`,
    )
}
