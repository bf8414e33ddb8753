import { refusalOf } from '@holdfast/api/contract/access'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { SessionProof } from '../../../../edge/link/protocol.ts'
import type { DeviceRecord, Directory, SessionRecord } from '../../../../state/directory.ts'
import { isPagerSession } from '../../../../state/pager-session.ts'
import { everyone } from '../../../identity/auth/revalidation.ts'
import type { SessionGuard } from '../../../identity/auth/session-guard.ts'
import type { Participant } from '../../../messaging/messages/conversations.ts'

export interface DelegatedSessionsOptions {
  /** Number of the edge node. */
  edge: number
  remote: string
  directory: Directory
  sessions: SessionGuard
  /** It keeps nothing, so its people have to be told of a full disk. */
  isGateway?: boolean
  /** Records that a session was shown at the edge, which gets the session then. */
  noteShown: (sessionId: string) => Promise<void>
  /** Ends a session of somebody who has signed out at the edge. */
  endSession: (session: SessionRecord) => Promise<void>
}

interface DelegatedSession {
  participant: Participant
  /** What was shown of them at the edge, and whether it still holds. */
  proofs: Map<string, () => boolean>
  /** Devices among these, of sessions that only the edge knows: they have signed each entry. */
  devices: Set<string>
  /** Sessions of pagers among these, which authorize only acknowledgements. */
  pagers: Set<string>
}

/** For whom an edge node may speak. It is never believed: of each person it has to show what only their own client can have told it. */
export class DelegatedSessions {
  readonly #o: DelegatedSessionsOptions
  readonly #byPersonNo = new Map<number, DelegatedSession>()

  constructor(options: DelegatedSessionsOptions) {
    this.#o = options
  }

  get(personNo: number): DelegatedSession | undefined {
    return this.#byPersonNo.get(personNo)
  }

  /** @throws HoldfastError why nobody can speak by what was shown */
  async show({ tokenHash, proof, nonce }: Omit<SessionProof, 'personNo'>): Promise<void> {
    const { sessions, noteShown, remote } = this.#o
    let session: SessionRecord
    try {
      session = await sessions.find(tokenHash)
    } catch (error) {
      if (proof === null || !(error instanceof HoldfastError) || error.code !== 'session-ended') throw error
      return this.believeDevice(await sessions.deviceAtEdge({ proof, nonce }))
    }
    await noteShown(session.id)
    if (isPagerSession(session)) return this.#believePager(session)
    // The edge asks for the session first, to check the proof of its device.
    if (session.deviceId !== null && proof === null) return
    const caller = await sessions.authenticateAtEdge({ tokenHash, proof, nonce, remote })
    // The session only writes, which a program may still do when its reading is paused.
    const open = { ...caller, can: undefined, isChat: true }
    this.#believe(caller.personId, caller.sessionId, () => sessions.judge(open) === null)
  }

  /** Somebody has signed out at the edge while its line was cut: it knows the hash of their token from nobody else. */
  async end(tokenHash: string): Promise<void> {
    const session = this.#o.directory.sessionsByHash.get(tokenHash)
    if (session !== undefined) await this.#o.endSession(session)
  }

  believeDevice({ id, personId }: DeviceRecord): void {
    const { people, devices } = this.#o.directory
    const changedAt = people.get(personId)?.updatedAt
    const isGood = () =>
      devices.get(id)?.status === 'approved' && people.get(personId)?.updatedAt === changedAt
    this.#believe(personId, id, isGood).devices.add(id)
  }

  #believePager({ id, personId, deviceId }: SessionRecord): void {
    const { people, devices } = this.#o.directory
    const isGood = () =>
      devices.get(deviceId ?? '')?.status === 'approved' && people.get(personId)?.status === 'active'
    if (isGood()) this.#believe(personId, id, isGood).pagers.add(id)
  }

  #believe(personId: string, by: string, isGood: () => boolean): DelegatedSession {
    const delegated = this.sessionOf(personId)
    delegated.proofs.set(by, isGood)
    return delegated
  }

  sessionOf(personId: string): DelegatedSession {
    const personNo = this.#o.directory.people.get(personId)?.no ?? 0
    const { edge, isGateway } = this.#o
    // The log serves its lanes in turns, so a lane per person would shuffle the site's queue. A gateway has no queue.
    const lane = isGateway ? undefined : `edge ${edge}`
    const delegated = this.#byPersonNo.get(personNo) ?? {
      participant: { personNo, personId, ownRead: new Map(), closed: false, edge, lane },
      proofs: new Map(),
      devices: new Set(),
      pagers: new Set(),
    }
    this.#byPersonNo.set(personNo, delegated)
    return delegated
  }

  /** Whether this session was shown on this link, is still valid, and is one that may send messages. */
  maySend({ personId, sessionId }: { personId: string; sessionId: string }): boolean {
    const person = this.#o.directory.people.get(personId)
    const delegated = this.#byPersonNo.get(person?.no ?? 0)
    if (person === undefined || !delegated?.proofs.get(sessionId)?.()) return false
    if (delegated.pagers.has(sessionId) || delegated.devices.has(sessionId)) return false
    return refusalOf('frame.send', { role: person.role, ...(person.can && { can: person.can }) }) === null
  }

  /** Ids of the sessions that are in use at the edge. */
  *open(): Iterable<string> {
    for (const { proofs } of this.#byPersonNo.values()) yield* proofs.keys()
  }

  /** Ends to speak for people who may not any more. */
  revalidate(isAffected = everyone): void {
    for (const [no, { proofs }] of this.#byPersonNo) {
      if (!isAffected({ personId: this.#o.directory.peopleByNo.get(no)?.id ?? '' })) continue
      for (const [id, isGood] of proofs) if (!isGood()) proofs.delete(id)
      if (proofs.size === 0) this.#byPersonNo.delete(no)
    }
  }
}
