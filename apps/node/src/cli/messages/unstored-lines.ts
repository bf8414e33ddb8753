import type { Client } from '@holdfast/api/client'
import type { UnstoredAlarm } from '@holdfast/api/contract/alarm-state'
import { dateTime } from '../output.ts'

/** A text's further lines are indented, so that none looks like a message. */
export const unstoredLine = ({ text, at }: UnstoredAlarm, origin: string): string =>
  `[not yet stored, cannot be acknowledged] ${origin}, ${dateTime(at)}: ${text.replaceAll('\n', '\n         ')}`

/** Reports each equipment alarm that a node cannot store yet, once. */
export function onUnstoredAlarm(
  client: Pick<Client, 'on' | 'channels'>,
  tell: (line: string) => void,
  isWanted: (channel: string) => boolean = () => true,
): void {
  let told = new Set<string>()
  client.on('unstored', ({ alarms }) => {
    for (const alarm of alarms) {
      const { id, channel, sender } = alarm
      if (told.has(id) || !isWanted(channel)) continue
      tell(unstoredLine(alarm, `${sender} in #${client.channels.get(channel)?.name ?? channel}`))
    }
    told = new Set(alarms.map(({ id }) => id))
  })
}
