import { hash, randomUUID } from 'node:crypto'
import { type AlarmRef, alarmId } from '@holdfast/api/contract/alarm-state'
import { approvalCode } from '@holdfast/api/contract/approval-code'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import type { Listeners } from '../../../data/changes.ts'
import type { RemoteCore } from '../../../data/standing.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Answer } from '../../../state/alarms/alarm.ts'
import { type Directory, isBarred } from '../../../state/directory.ts'
import { pagerSessionId } from '../../../state/pager-session.ts'
import { addressKey, RateLimiter } from '../../../trust/rate-limit.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import { credentialHash, thumbprintOf, tokenKeyOf, topicOf } from './pager-credential.ts'

/** Unknown credentials from one address. Known ones are never counted. */
const failuresPerAddress = { burst: 20, perSecond: 1 / 6, maxKeys: 10_000 }

/** An approved pager whose owner may chat. */
export interface Pager {
  deviceId: string
  personId: string
  personNo: number
  topic: string
  /** For HMAC; equal on every node. */
  tokenKey: string
  createdAt: number
  /** Only at an edge node, after authentication: the core requires it for forwarded pages. Never stored. */
  login?: { user: string; password: string }
  /** On the core: the edge node that forwarded its answer. */
  edgeNo?: number | undefined
}

/** A button other than an answer. That of Escalate names the step that the alarm had, so a second press escalates no further. */
export type PagerAction = 'clear' | 'handBack' | 'shelve' | `escalate:${number}`

/** The operation of such a button, without its target. */
export type PagerOperation =
  | { t: 'clearAlarm' }
  | { t: 'handBackAlarm'; shown: string }
  | { t: 'escalateAlarm'; step: number }
  | { t: 'silence'; source: string; key: string; forMs: number; reason: string }

export interface PagerAnswer extends AlarmRef {
  /** Client ID of the message or edit that the notification showed. */
  shown: string
  answer?: Answer | PagerAction
}

export const isAnswer = (answer: PagerAnswer['answer']): answer is Answer | undefined =>
  answer === undefined || answer === 'safe' || answer === 'help'

export interface PagerRegistryOptions {
  directory: Directory
  presence: Pick<Presence, 'connected' | 'disconnected'>
  conversations: Pick<Conversations, 'perform' | 'sentBefore'>
  clock: Pick<Clock, 'monotonic'>
  remoteCore: Pick<RemoteCore, 'find' | 'proven'> | null
  /** Waits for the latest state, and returns whether this node has it. */
  newest: () => Promise<boolean>
}

interface Connections {
  /** Each function releases a connection and closes it. */
  ends: Set<() => void>
  /** `provenAt` of the pager's session, which `pager.test` changes. */
  testedAt: number | null
}

/** Authenticates pagers, tracks their connections to this process and acknowledges for them. */
export class PagerRegistry {
  readonly committed: Listeners = {
    session: (ids) => {
      const sessions = ids.map((id) => this.#o.directory.sessions.get(id))
      // The device of an ended session is unknown.
      this.#review(
        sessions.includes(undefined) ? this.#open.keys() : sessions.flatMap((each) => each?.deviceId ?? []),
      )
    },
    device: (ids) => this.#review(ids),
    person: (ids) => this.#review(ids.flatMap((id) => this.#o.directory.devicesOf(id)).map(({ id }) => id)),
  }
  readonly #o: PagerRegistryOptions
  readonly #failures: RateLimiter
  /** By device ID. */
  readonly #open = new Map<string, Connections>()
  readonly #testListeners = new Set<(deviceId: string) => void>()

  constructor(options: PagerRegistryOptions) {
    this.#o = options
    this.#failures = new RateLimiter(failuresPerAddress, options.clock)
  }

  /**
   * @throws HoldfastError `unauthenticated`; `forbidden` if the pager is pending or revoked, or its owner may not chat;
   * `rate-limited` after many wrong credentials; `no-quorum` if this node cannot check a credential that it does not know
   */
  async authenticate(user: string, password: string, remote: string): Promise<Pager> {
    const { devicesByThumbprint, sessions } = this.#o.directory
    const credential = credentialHash(user, password)
    const thumbprint = thumbprintOf(credential)
    const known = devicesByThumbprint.get(thumbprint)
    if (known === undefined || (known.status !== 'revoked' && !sessions.has(pagerSessionId(known.id))))
      await this.#lookUp(credential, remote)
    const device = devicesByThumbprint.get(thumbprint)
    if (device === undefined)
      throw new HoldfastError('unauthenticated', 'The pager’s user or password is wrong.')
    if (device.status === 'revoked') throw revoked()
    if (device.status === 'pending')
      throw new HoldfastError(
        'forbidden',
        `This pager awaits approval. Give an administrator its approval code ${approvalCode(thumbprint)}.`,
      )
    const pager = this.find(device.id)
    if (pager === null)
      throw new HoldfastError(
        'forbidden',
        this.#o.directory.people.get(device.personId)?.status === 'active'
          ? 'The role of this pager’s owner cannot read messages.'
          : 'The account of this pager is suspended.',
      )
    this.#delegate(pager)
    return this.#o.remoteCore === null ? pager : { ...pager, login: { user, password } }
  }

  /** Null unless the pager is approved and its owner may chat. */
  find(deviceId: string): Pager | null {
    const records = this.#records(deviceId)
    if (records === null) return null
    const { device, person, session } = records
    return {
      deviceId,
      personId: person.id,
      personNo: person.no,
      topic: topicOf(device.thumbprint),
      tokenKey: tokenKeyOf(session.tokenHash),
      createdAt: session.createdAt,
    }
  }

  /**
   * Shows the pager in presence, and calls `close` when it is revoked or its owner may no longer chat.
   * @returns a function to call when the connection has ended
   */
  connected(
    { deviceId, personId }: Pager,
    { remote, client }: { remote: string; client: string },
    close: () => void,
  ): () => void {
    const { presence, clock } = this.#o
    const records = this.#records(deviceId)
    const openedAt = clock.monotonic()
    const attendance = {
      personId,
      deviceId,
      client,
      away: false,
      pager: true as const,
      openedAt,
      meta: { remote },
    }
    const open = this.#open.get(deviceId) ?? { ends: new Set(), testedAt: records?.session.provenAt ?? null }
    const release = () => {
      if (!open.ends.delete(end)) return
      if (open.ends.size === 0) this.#open.delete(deviceId)
      presence.disconnected(attendance)
    }
    const end = () => {
      release()
      close()
    }
    open.ends.add(end)
    this.#open.set(deviceId, open)
    presence.connected(attendance)
    // It was revoked after it had authenticated.
    if (records === null) queueMicrotask(() => this.#review())
    return release
  }

  /** Acknowledges, or performs `operation`, as the pager's owner. A site queues this during an outage. @throws HoldfastError */
  async acknowledge(
    pager: Pager,
    alarm: PagerAnswer & { isFurther?: boolean },
    operation?: PagerOperation,
  ): Promise<{ duplicate: boolean }> {
    const { directory, conversations } = this.#o
    const { deviceId, personId, personNo } = pager
    if (this.#records(deviceId) === null) throw revoked()
    // The site may have restarted since the pager last authenticated.
    this.#delegate(pager)
    const { channel, from, id, shown, answer, isFurther } = alarm
    const stored = conversations.sentBefore(channel, directory.people.get(from)?.no ?? 0, id)
    const target = { channel, ...(stored === null ? { seq: 0, queued: { from, id } } : { seq: stored.seq }) }
    // A site's outbox recognizes a repeat by this ID. The other buttons can change an alarm back and forth, and a further
    // acknowledgement answers for a duty role that the owner has come to hold.
    const clientId =
      answer || isFurther ? randomUUID() : `ack-${hash('sha256', alarmId({ from, id: shown })).slice(0, 24)}`
    const reply = { shown, ...(isAnswer(answer) && answer && { answer }) }
    const frame: OperationFrame =
      operation?.t === 'silence'
        ? { ...operation, channel, id: clientId }
        : { ...(operation ?? { t: 'acknowledge', ...reply }), ...target, id: clientId }
    const sessionId = pagerSessionId(deviceId)
    const by = { personNo, personId, sessionId, ownRead: new Map(), closed: false, edge: pager.edgeNo }
    return await new Promise((resolve, reject) =>
      conversations.perform(by, frame, (error, result) =>
        error === null ? resolve({ duplicate: result.duplicate === true }) : reject(error),
      ),
    )
  }

  /** The listener is called when the owner tests a pager that is connected here. @returns a function that ends the subscription */
  onTest(listener: (deviceId: string) => void): () => void {
    this.#testListeners.add(listener)
    return () => this.#testListeners.delete(listener)
  }

  /** Sends a test notification to a pager, if it is connected here. */
  ring(deviceId: string): void {
    for (const listener of this.#testListeners) listener(deviceId)
  }

  #records(deviceId: string) {
    const { devices, people, sessions } = this.#o.directory
    const device = devices.get(deviceId)
    const session = sessions.get(pagerSessionId(deviceId))
    const person = people.get(device?.personId ?? '')
    return device?.status === 'approved' && session && person && !isBarred(person)
      ? { device, person, session }
      : null
  }

  /** Another node may have added the pager a moment ago, and an edge node gets it only on request. */
  async #lookUp(credential: string, remote: string): Promise<void> {
    const { directory, remoteCore, newest } = this.#o
    const address = addressKey(remote)
    if (!this.#failures.take(address))
      throw new HoldfastError(
        'rate-limited',
        'Too many wrong pager passwords from this address; wait and try again.',
        {
          retryAfterMs: this.#failures.waitMs(address),
        },
      )
    const isCertain = await (remoteCore?.find(credential, remote) ?? newest())
    if (directory.sessionsByHash.has(credential)) this.#failures.giveBack(address)
    else if (!isCertain)
      throw new HoldfastError(
        'no-quorum',
        'This node does not know the pager’s user and password, and cannot reach the core to check them. Try again later.',
        { retryAfterMs: 5000 },
      )
  }

  /** Lets an edge node forward the pager's acknowledgements. */
  #delegate({ deviceId, personNo }: Pager): void {
    const { directory, remoteCore } = this.#o
    const tokenHash = directory.sessions.get(pagerSessionId(deviceId))?.tokenHash
    if (tokenHash !== undefined) remoteCore?.proven({ personNo, tokenHash, proof: null, nonce: '' }, deviceId)
  }

  #review(deviceIds: Iterable<string> = this.#open.keys()): void {
    for (const deviceId of deviceIds) {
      const open = this.#open.get(deviceId)
      if (open === undefined) continue
      const session = this.#records(deviceId)?.session
      if (session === undefined) for (const end of open.ends) end()
      else if (session.provenAt !== open.testedAt) {
        open.testedAt = session.provenAt
        this.ring(deviceId)
      }
    }
  }
}

const revoked = () => new HoldfastError('forbidden', 'This pager was revoked. Add it again in My account.')
