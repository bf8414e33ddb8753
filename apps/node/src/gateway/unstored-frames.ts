/** Sends `unstored` frames: each connection gets the list of its channels when that list changes. */
import type { UnstoredFrame } from '@holdfast/api/contract/alarm-state'
import type { UnstoredAlarms } from '../services/alarms/runtime/unstored/unstored-alarms.ts'
import { mayRead } from '../state/conversation.ts'
import type { Directory } from '../state/directory.ts'
import { type Connection, textFrame } from './connection.ts'
import type { FanOut } from './fan-out.ts'

export function sendUnstoredFrames(
  unstored: UnstoredAlarms,
  fanOut: Pick<FanOut, 'ofChannel'>,
  directory: Pick<Directory, 'channels'>,
): void {
  /** For each connection that has alarms: the list's version and the channels that the connection may read. */
  let sent = new Map<Connection, string>()
  const frameOf = (list: Omit<UnstoredFrame, 't'>) => textFrame(JSON.stringify({ t: 'unstored', ...list }))
  const emptyFrame = frameOf({ alarms: [], omitted: 0 })
  unstored.onUpdate(() => {
    const views = new Map<Connection, string>()
    const senders = unstored.senders()
    const versionFor = ({ personId }: Connection) =>
      `${unstored.version}${senders.has(personId) ? personId : ''}`
    for (const channel of unstored.channels().flatMap((id) => directory.channels.get(id) ?? []))
      for (const connection of fanOut.ofChannel(channel.no))
        if (mayRead(channel, connection.personNo))
          views.set(connection, `${views.get(connection) ?? versionFor(connection)} ${channel.no}`)
    const frames = new Map<string, Buffer>()
    for (const [connection, view] of views) {
      if (sent.get(connection) === view) continue
      const frame = frames.get(view) ?? frameOf(unstored.readableBy(connection.personNo))
      frames.set(view, frame)
      connection.sendFrame(frame)
    }
    for (const connection of sent.keys())
      if (!views.has(connection) && !connection.closed) connection.sendFrame(emptyFrame)
    sent = views
  })
}
