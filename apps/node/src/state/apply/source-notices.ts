/** Tells a channel when the sources and chat bots that reach it change. */
import { joinTexts, msg, type NodeText, personValue, type TypedValue } from '@holdfast/api/contract/node-text'
import type { Applying } from '../applying.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import { append, writtenByNode } from './entries.ts'

const namesPerNotice = 5

/** No text names another channel, which may be private. */
const texts = {
  connected: (actor, names) => msg`${actor} connected ${names} to this channel.`,
  disconnected: (actor, names) =>
    msg`${actor} disconnected ${names} from this channel. No further alarms are passed on.`,
  shared: (actor, names) =>
    msg`${actor} connected ${names} to another channel, whose members now receive the same alarms.`,
  unmonitored: (actor, names) =>
    msg`${actor} removed the heartbeat of ${names}. A missing heartbeat no longer raises an alarm.`,
} satisfies Record<string, (actor: TypedValue | string, names: NodeText) => NodeText>

export interface RouteChange {
  channel: ChannelRecord
  program: PersonRecord
  change: keyof typeof texts
}

function namesOf(programs: readonly PersonRecord[]): NodeText {
  const shown = programs.slice(0, namesPerNotice)
  const names = joinTexts(
    shown.map((each) => (each.status === 'erased' ? msg`an erased program` : personValue(each))),
    ', ',
  )
  return programs.length > shown.length ? msg`${names} and ${programs.length - shown.length} more` : names
}

/** Posts 1 notice per channel and kind of change. @param by undefined: the node itself, which posts in the program's name */
export function announceRouteChanges(
  applying: Applying,
  changes: readonly RouteChange[],
  by: PersonRecord | undefined,
): void {
  const ordered = changes.toSorted((a, b) => a.channel.no - b.channel.no)
  for (const group of Map.groupBy(ordered, ({ channel, change }) => `${channel.no} ${change}`).values()) {
    const [{ channel, program, change }] = group as [RouteChange]
    append(applying, {
      channel,
      person: by ?? program,
      clientId: ['source', applying.auditSeq, channel.no, channel.head].join('-'),
      kind: 'notice',
      ...writtenByNode(
        texts[change](by ? personValue(by) : 'Holdfast', namesOf(group.map((each) => each.program))),
      ),
    })
  }
}
