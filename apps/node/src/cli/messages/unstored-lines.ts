import type { Client } from '@holdfast/api/client'
import type { Api } from '@holdfast/api/client/api'
import type { UnstoredAlarm } from '@holdfast/api/contract/alarm-state'
import { dateTime, note } from '../output.ts'

/** A text's further lines are indented, so that none looks like a message. */
const unstoredLine = ({ text, at }: UnstoredAlarm, origin: string): string =>
  `[not yet stored, cannot be acknowledged] ${origin}, ${dateTime(at)}: ${text.replaceAll('\n', '\n         ')}`

const callOf = ({ id, calledAt }: UnstoredAlarm): string => `${id} ${calledAt}`

/** Reports each alarm that a node cannot store yet, once for each call. */
export function onUnstoredAlarm(
  client: Pick<Client, 'on' | 'channels'>,
  tell: (line: string) => void,
  isWanted: (channel: string) => boolean = () => true,
): void {
  let told = new Set<string>()
  client.on('unstored', ({ alarms }) => {
    for (const alarm of alarms) {
      const { channel, sender } = alarm
      if (told.has(callOf(alarm)) || !isWanted(channel)) continue
      tell(unstoredLine(alarm, `${sender} in #${client.channels.get(channel)?.name ?? channel}`))
    }
    told = new Set(alarms.map(callOf))
  })
}

/** A list of stored alarms must not look complete without these. */
export async function noteUnstored(api: Api, channels: readonly string[] | undefined): Promise<void> {
  // The list is printed already, so a failed query must not fail the command.
  const { alarms, omitted } = await api.alarms.unstored.query().catch(() => ({ alarms: [], omitted: 0 }))
  for (const alarm of alarms)
    if (channels?.includes(alarm.channel) ?? true) note(unstoredLine(alarm, alarm.sender))
  if (omitted > 0) note(`holdfast: Further alarms that are not yet stored: ${omitted}.`)
}
