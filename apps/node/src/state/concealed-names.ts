/**
 * An alert never contains the name of a private channel, or of a sender in it. Its text has a neutral phrase with their IDs, and gets the
 * names back only on its way to a reader who may see them. Mail, logs and any path that does not ask therefore disclose nothing.
 */
import { msg, type NodeText, personValue, type TextValue } from '@holdfast/api/contract/node-text'
import { allowed } from '@holdfast/api/contract/policy'
import { type Wording, wording } from '../platform/texts.ts'
import { mayRead } from './conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from './directory.ts'
import { mapTexts, partsOf } from './references/text-parts.ts'

type Channel = Pick<ChannelRecord, 'id' | 'kind' | 'name'>
type Names = Pick<Directory, 'channels' | 'people'>

/** Whether the readers of a text may see the names of a conversation that is not an open channel. */
export type Sees = (channel: ChannelRecord) => boolean

export function channelValue({ id, kind, name }: Channel): TextValue {
  if (kind === 'direct') return msg`a direct conversation`
  return kind === 'open' ? `#${name}` : { ...msg`a private channel`, conceals: { channel: id } }
}

/** For a channel of which this node knows only the ID. */
export const unknownChannelValue = (id: string): TextValue => ({
  ...msg`a channel`,
  conceals: { channel: id },
})

/** A person whose name would disclose that they are in the conversation. */
export const memberValue = (
  { id, kind }: Channel,
  person: Pick<PersonRecord, 'id' | 'displayName'>,
): TextValue =>
  kind === 'open' ? personValue(person) : { ...msg`someone`, conceals: { channel: id, person: person.id } }

/** The channel in an alert's code, which is the same for all readers. */
export const channelCode = ({ id, kind, name }: Channel): string => (kind === 'open' && name ? name : id)

/** Its readers see the names of a conversation, and so do the roles that list all channels, unless it is a direct one. */
export const seenBy =
  (person: Pick<PersonRecord, 'no' | 'role'> | undefined): Sees =>
  (channel) =>
    person !== undefined &&
    ((allowed('channels.get', person.role) && mayRead(channel, person.no)) ||
      (channel.kind !== 'direct' && allowed('channels.listAll', person.role)))

/** For a post. Anyone may later be added to a channel and read its history, so it learns only its own names. */
export function seenIn(directory: Pick<Directory, 'peopleByNo'>, target: ChannelRecord): Sees {
  if (target.kind !== 'direct') return ({ id }) => id === target.id
  const readers = [...target.members.keys()]
    .map((no) => directory.peopleByNo.get(no))
    .filter((person) => person?.kind !== 'service')
  return (channel) => readers.length > 0 && readers.every((person) => seenBy(person)(channel))
}

export const revealed = (text: NodeText, { channels, people }: Names, sees: Sees): NodeText =>
  mapTexts(text, ({ conceals, ...part }) => {
    const channel = conceals && channels.get(conceals.channel)
    if (channel === undefined || !(channel.kind === 'open' || sees(channel))) return part
    if (conceals?.person === undefined) return { id: '{0}', values: [`#${channel.name}`] }
    const person = people.get(conceals.person)
    return person === undefined ? part : { id: '{0}', values: [personValue(person)] }
  })

/** The alert as these readers get it. */
export function wordedFor<Alert extends Wording>(alert: Alert, names: Names, sees: Sees): Alert {
  const { text } = alert
  if (!text || !partsOf(text).some((part) => typeof part === 'object' && 'conceals' in part)) return alert
  return { ...alert, ...wording(revealed(text, names, sees)) }
}

export function wordedForPerson<Alert extends Wording>(
  alerts: readonly Alert[],
  names: Names,
  { personId }: { personId: string },
): Alert[] {
  const sees = seenBy(names.people.get(personId))
  return alerts.map((alert) => wordedFor(alert, names, sees))
}
