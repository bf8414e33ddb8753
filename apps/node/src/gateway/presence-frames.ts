import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Part } from '../data/part.ts'
import type { Presence } from '../services/devices/presence/presence.ts'
import type { ConnectionRings } from './connection-rings.ts'
import type { Frames } from './frames.ts'

interface PresencePartOptions {
  presence: Presence
  connectionRings: Pick<ConnectionRings, 'sounding'>
}

/** Frames about who is here. */
const presenceFrames = ({ presence, connectionRings }: PresencePartOptions): Frames => ({
  presence: (connection, { state }) => {
    connection.away = state === 'away'
    presence.changed(connection)
  },
  sound: (connection, { state }) => {
    if (connection.probe === null)
      throw new HoldfastError('bad-request', 'Send sound frames only after an auth frame with probes: true.')
    if (!connection.probe.answered(state)) return
    presence.changed(connection)
    connectionRings.sounding(connection)
  },
  watch: (connection, frame) => {
    connection.watchesPresence = frame.presence
    connection.watchesDevices = frame.devices ?? true
    // Answered at the end of the message, once.
    connection.wantsPresence = frame.presence
  },
})

export const presencePart = ({ presence, connectionRings }: PresencePartOptions): Part => ({
  name: 'presence',
  service: 'presence',
  // Who is there is known wherever connections end: pages subscribe to it, and edge nodes tell of it.
  isEverywhere: true,
  api: { presence },
  frames: presenceFrames({ presence, connectionRings }),
  jobs: presence.jobs,
  start: () => presence.start(),
  stop: () => presence.stop(),
  status: () => ({ peopleOnline: presence.onlineCount }),
})
