/** `holdfast alarms timeline`. Like the report, it is not a subcommand, because `timeline` can also be a channel's name. */
import {
  type AlarmTimeline,
  isAboutRecipient,
  type TimelineEvent,
  type TimelinePerson,
} from '@holdfast/api/contract/alarm-timeline'
import { type Command, InvalidArgumentError } from 'commander'
import { UsageError } from '../errors.ts'
import { dateTime, excerpt, note, print, printJson, table } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { locate, type TypedAlarm } from './find-alarm.ts'
import { messageArgument } from './message-argument.ts'
import { detailsText, eventText } from './timeline-text.ts'

export interface TimelineFlags extends RemoteFlags {
  person?: string
}

/** A row of the table names this many people, and counts the others. */
const namedPeople = 3

const keyword = 'timeline'
const usage = 'holdfast alarms timeline CHANNEL SEQ'

export const withTimeline = (command: Command): Command =>
  command
    .argument('[alarm...]', 'after "timeline": the channel and the sequence number of an alarm')
    .option('--person <name>', 'timeline: leave out the rings and answers of everyone else')
    .addHelpText(
      'after',
      `\n"${usage}" shows who was on duty, who was rung or skipped and why, and each answer.\nWith --json, it prints one event per line.`,
    )

/** @returns the alarm whose timeline the input asks for, or null */
export function timelineRequest(
  first: string | undefined,
  rest: readonly string[],
  flags: TimelineFlags,
  command: Command,
): TypedAlarm | null {
  if (rest.length === 0 && flags.person === undefined) return null
  const [reference, seq] = rest
  if (first !== keyword || reference === undefined || seq === undefined || rest.length > 2)
    throw new UsageError(`Name 1 channel to list its alarms. For a timeline, run: ${usage}`)
  const shared = new Set(['person', ...remoteCommand('').options.map((option) => option.attributeName())])
  const foreign = command.options.find(
    (option) => !shared.has(option.attributeName()) && option.attributeName() in flags,
  )
  if (foreign !== undefined) throw new UsageError(`The option ${foreign.long} does not apply to a timeline.`)
  try {
    return { reference, typed: messageArgument(seq) }
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error
    throw new UsageError(`"${seq}" is not the sequence number of an alarm. ${error.message}`)
  }
}

export async function showTimeline(typed: TypedAlarm, flags: TimelineFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { channel, message } = await locate(remote, typed)
  const target = typeof message === 'number' ? { channel, seq: message } : { channel, ...message }
  const timeline = await remote.api.alarms.timeline.query(target)
  const events = flags.person === undefined ? timeline.events : eventsFor(timeline, flags.person)
  for (const line of remarks(timeline)) note(line)
  if (flags.json) for (const line of events.flatMap((each) => jsonLines(each, timeline))) printJson(line)
  else for (const line of tableLines(events, timeline)) print(line)
}

/** The person's own events, and those of the whole alarm, which explain them. */
function eventsFor({ events, people }: AlarmTimeline, reference: string): TimelineEvent[] {
  const wanted = reference.replace(/^@/, '').toLowerCase()
  const index = people.findIndex(({ id, name }) => id === reference || name.toLowerCase() === wanted)
  if (!events.some((each) => isAboutRecipient(each) && each.people.includes(index)))
    note(
      `This timeline has no ring, skip or answer of ${reference}. An alarm asks its channel's members, except its sender.`,
    )
  return events.flatMap((each) => {
    if (!isAboutRecipient(each)) return each
    return each.people.includes(index) ? { ...each, people: [index] } : []
  })
}

const remarks = ({ partial, isOwnOnly, truncated }: AlarmTimeline): string[] => [
  ...(partial
    ? ['Partial timeline: this site cannot reach the core, which has the other rings and events.']
    : []),
  ...(isOwnOnly
    ? ["Only the sender and the channel's managers see the other recipients of an alarm for everyone."]
    : []),
  ...(truncated ? ['This alarm has more events than a timeline holds, so some are missing.'] : []),
]

/** 1 line per person. */
function jsonLines({ at, event, reason, people, by, ...details }: TimelineEvent, timeline: AlarmTimeline) {
  const named = people.flatMap((index) => timeline.people[index] ?? [])
  return (named.length === 0 ? [undefined] : named).map((person) => ({
    ...{ at, event, person: person?.name ?? null, reason },
    ...(person && { personId: person.id, displayName: person.displayName }),
    ...(by !== undefined && { by: timeline.people[by]?.name }),
    ...details,
  }))
}

function tableLines(events: readonly TimelineEvent[], { alarm, people }: AlarmTimeline): string[] {
  const { seq, channelName, senderName, text } = alarm
  const title = `${seq === 0 ? 'Queued alarm' : `Alarm ${seq}`}${channelName ? ` in #${channelName}` : ''} from ${senderName}`
  const isShortened = events.some((each) => each.people.length > namedPeople + 1)
  return [
    text === '' ? title : `${title}: ${excerpt(text, 200)}`,
    ...table<TimelineEvent>(events, [
      { title: 'time', value: (row) => dateTime(row.at) },
      { title: 'event', value: eventText },
      { title: 'person', value: (row) => namesText(row.people.flatMap((index) => people[index] ?? [])) },
      { title: 'details', value: (row) => detailsText(row, people) },
    ]),
    ...(isShortened ? ['', 'For 1 person, add --person NAME. With --json, every person has a line.'] : []),
  ]
}

function namesText(people: readonly TimelinePerson[]): string {
  const names = people.map(({ name }) => name).sort()
  if (names.length <= namedPeople + 1) return names.join(', ')
  return `${names.slice(0, namedPeople).join(', ')} and ${names.length - namedPeople} more`
}
