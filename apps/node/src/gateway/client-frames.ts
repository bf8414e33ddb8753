import { refusalOf } from '@holdfast/api/contract/access'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { type ClientFrame, type ClientFrameType, clientFrames } from '@holdfast/api/contract/frames'
import { operations } from '@holdfast/api/contract/operations'
import type { ErrorBoundary } from '../platform/error-boundary.ts'
import type { Heartbeats } from '../services/alarms/heartbeats/heartbeats.ts'
import type { SecurityEvents } from '../services/audit/security-events.ts'
import { abilitiesOf } from '../state/abilities.ts'
import type { Directory } from '../state/directory.ts'
import type { Connection } from './connection.ts'
import { checkFrame, type Fault, type Frames, frameId } from './frames.ts'

export interface ClientFramesOptions {
  /** By the parts of this process; a type that none of them handles is refused. */
  frames: Frames
  directory: Directory
  security: SecurityEvents
  heartbeats: Pick<Heartbeats, 'heard'>
}

/** Built once, because a new string would be hashed again for every frame. */
const actions = Object.fromEntries(
  Object.keys(clientFrames).map((type) => [type, `frame.${type}`]),
) as Record<ClientFrameType, string>

/** The way of every client frame: 1 its schema · 2 the policy table · 3 the part that handles it. */
export class ClientFrames {
  private readonly o: ClientFramesOptions

  constructor(options: ClientFramesOptions) {
    this.o = options
  }

  /** Handles one parsed value; returns what is wrong with it, or null. */
  handle(connection: Connection, value: unknown, boundary: ErrorBoundary): Fault | null {
    const frame = checkFrame(value)
    if (!('t' in frame)) return frame
    try {
      this.authorize(connection, frame)
      const handler = this.o.frames[frame.t] as
        | ((connection: Connection, frame: ClientFrame) => unknown)
        | undefined
      if (handler === undefined)
        throw new HoldfastError('not-found', `This node does not accept ${frame.t} frames. Use another node.`)
      const result = handler(connection, frame)
      if (result instanceof Promise) boundary.run(() => result)
      return null
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      return { error, id: frameId(frame), counts: false }
    }
  }

  private authorize(connection: Connection, frame: ClientFrame): void {
    const person = connection.personNo === 0 ? null : this.o.directory.peopleByNo.get(connection.personNo)
    // The SDK sends the other frames by itself, even if the program hangs.
    if (person?.can && frame.t in operations) this.o.heartbeats.heard(person.id, connection.remote)
    const action = actions[frame.t]
    // A connection is opened only by people whose password is their own; see SessionGuard.authenticateSocket.
    const can = person && abilitiesOf(person)
    const refusal =
      refusalOf(action, person ? { role: person.role, ...(can && { can }) } : null) ??
      (connection.isOffline ? refusalOf(action, { role: 'member' }) : null)
    if (refusal === null) return
    if (!person) throw new HoldfastError('unauthenticated', 'Send an auth frame first.')
    const { id, name, role } = person
    const actor = { id, name, remote: connection.meta.remote }
    if (refusal.code === 'forbidden')
      this.o.security.refused(actor, action, person.can ? 'token' : `role ${role}`)
    throw refusal
  }
}
