import type { Client } from '@holdfast/api/client'
import { dateTime } from '../output.ts'

/** Reports each equipment alarm that a node cannot store yet, once. A text's further lines are indented, so that none looks like a message. */
export function onUnstoredAlarm(
  client: Pick<Client, 'on' | 'channels'>,
  tell: (line: string) => void,
  isWanted: (channel: string) => boolean = () => true,
): void {
  let told = new Set<string>()
  client.on('unstored', ({ alarms }) => {
    for (const { id, channel, sender, text, at } of alarms) {
      if (told.has(id) || !isWanted(channel)) continue
      const origin = `${sender} in #${client.channels.get(channel)?.name ?? channel}, ${dateTime(at)}`
      tell(`[not yet stored, cannot be acknowledged] ${origin}: ${text.replaceAll('\n', '\n         ')}`)
    }
    told = new Set(alarms.map(({ id }) => id))
  })
}
