/**
 * The reports that wait in a spool while their node cannot write:
 *
 * 1. Intake lists this node's reports, and cluster members exchange their lists.
 * 2. Each node merges the lists, without the reports that it has a stored copy of, and puts them on its board.
 * 3. It adds the escalation steps that are due and cannot be posted.
 * 4. Edge nodes get their part of the merged list, and clients a view of it.
 */
import { alarmId, type UnstoredAlarm, type UnstoredFrame } from '@holdfast/api/contract/alarm-state'
import { priorities } from '@holdfast/api/contract/names'
import type { Part } from '../../../../data/part.ts'
import type { Standing } from '../../../../data/standing.ts'
import { unstoredKind } from '../../../../edge/link/protocol.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import { mayRead } from '../../../../state/conversation.ts'
import type { AlarmBoard } from '../alarm-board.ts'
import {
  channelsOf,
  emptyList,
  type ListedReport,
  type SpoolList,
  signatureOf,
  spoolListSchema,
  unstoredLimits,
  withRings,
} from './spool-list.ts'
import { StoredCopies, type StoredCopiesOptions } from './stored-copies.ts'
import { UnstoredEscalations, type UnstoredEscalationsOptions } from './unstored-escalations.ts'

const escalateEveryMs = 1000

export interface UnstoredAlarmsOptions extends StoredCopiesOptions, UnstoredEscalationsOptions {
  directory: UnstoredEscalationsOptions['directory']
  clock: StoredCopiesOptions['clock']
  standing: Pick<Standing, 'mode' | 'peers' | 'remoteCore'>
  liveAlarms: UnstoredEscalationsOptions['liveAlarms'] & Pick<AlarmBoard, 'setSpooled'>
}

export class UnstoredAlarms implements Part {
  readonly name = 'unstored-alarms'
  readonly jobs = [new Job({ name: 'unstored-alarms', everyMs: 250, run: () => this.update() })]
  readonly copies: StoredCopies
  /** Increases with each change of the clients' view. */
  version = 0
  readonly #o: UnstoredAlarmsOptions
  readonly #members: Standing['peers']
  readonly #escalations: UnstoredEscalations
  /** Only edge nodes get these, because every member derives its own. */
  #steps = emptyList
  /** Monotonic. */
  #escalateAt = Number.NEGATIVE_INFINITY
  #own = emptyList
  /** The own list as the other members have it. */
  #sent = emptyList
  /** By node ID. `goneAt` is monotonic. */
  readonly #heard = new Map<string, { list: SpoolList; goneAt?: number }>()
  #merged = emptyList
  /** The merged list with this node's decisions. */
  #shown = emptyList
  readonly #followers = new Set<(list: SpoolList) => void>()
  readonly #listeners: (() => void)[] = []

  constructor(options: UnstoredAlarmsOptions) {
    this.#o = options
    this.copies = new StoredCopies(options)
    this.#escalations = new UnstoredEscalations(options)
    this.copies.onStored((id, message) => this.#escalations.stored(id, message))
    const { mode, remoteCore, peers } = options.standing
    this.#members = mode === 'cluster' && remoteCore === null ? peers : null
    this.#members?.onStale((nodeId) => this.#members?.sendTo(nodeId, unstoredKind, this.#sent))
    peers?.on(unstoredKind, (payload, nodeId) => {
      const list = spoolListSchema.safeParse(payload).data
      if (list === undefined) return
      if (list.alarms.length === 0) this.#heard.delete(nodeId)
      else this.#heard.set(nodeId, { list })
    })
    peers?.onGone((nodeId) => {
      const heard = this.#heard.get(nodeId)
      if (heard) heard.goneAt ??= options.clock.monotonic()
    })
  }

  get isEmpty(): boolean {
    return this.#merged.alarms.length === 0
  }

  /** Replaces the list of this node's spool. */
  setOwn(list: SpoolList): void {
    this.#own = list
    this.update()
  }

  /** Passes the merged list to an edge link, now and with each update, because access can change too. @returns the function that ends this */
  follow(tell: (list: SpoolList) => void): () => void {
    this.#followers.add(tell)
    tell(this.#shown)
    return () => this.#followers.delete(tell)
  }

  /** The listener is called after each update while there are reports, and once more afterwards. */
  onUpdate(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** The IDs of the channels that have spooled reports. */
  channels(): string[] {
    return channelsOf(this.#merged)
  }

  /** The IDs of the senders. An alarm does not ring its own sender, whose view therefore differs. */
  senders(): Set<string> {
    return new Set(this.#merged.alarms.map(({ from }) => from))
  }

  /** Whether a client's message is in some node's spool. */
  hasMessage(personId: string, clientId: string): boolean {
    return this.#merged.alarms.some(({ from, copy }) => from === personId && copy.id === clientId)
  }

  readableBy(personNo: number): Omit<UnstoredFrame, 't'> {
    const isReadable = (channel: string) => mayRead(this.#o.directory.channels.get(channel), personNo)
    return {
      alarms: this.#shown.alarms
        .filter(({ channel }) => isReadable(channel))
        .map((each) => this.#view(each, personNo)),
      omitted: this.#omitted(isReadable),
    }
  }

  /** At an edge node, this includes the forwarded alarms of unreplicated channels. */
  omittedForPagersOf(personNo: number): number {
    return this.#omitted(
      (channel) =>
        mayRead(this.#o.directory.channels.get(channel), personNo) ||
        (this.#merged.forwarded ?? []).some(
          ({ id, readers }) => id === channel && readers.includes(personNo),
        ),
    )
  }

  update(): void {
    const now = this.#o.clock.monotonic()
    for (const [nodeId, { goneAt = now }] of this.#heard)
      if (now - goneAt > unstoredLimits.orphanMs) this.#heard.delete(nodeId)
    this.#escalations.settleUnposted()
    const lists = [this.#own, ...[...this.#heard.values()].map(({ list }) => list)]
    if (
      this.copies.isEmpty &&
      !this.#o.presence.isIsolated &&
      lists.every(({ alarms }) => alarms.length === 0)
    )
      return
    if (now >= this.#escalateAt) {
      this.#escalateAt = now + escalateEveryMs
      this.#steps = this.#escalations.list(this.#merged)
    }
    const merged = this.#merge([...lists, this.#steps])
    if (signatureOf(merged) !== signatureOf(this.#merged)) this.#o.liveAlarms.setSpooled(merged)
    this.#merged = merged
    const shown = withRings(merged, this.#isRinging)
    if (signatureOf(shown) !== signatureOf(this.#shown)) this.version += 1
    this.#shown = shown
    const own = withRings(this.#own, this.#isRinging)
    if (signatureOf(own) !== signatureOf(this.#sent)) this.#members?.send(unstoredKind, own)
    this.#sent = own
    for (const tell of this.#followers) tell(shown)
    for (const listener of this.#listeners) listener()
  }

  #merge(lists: readonly SpoolList[]): SpoolList {
    // A device may also have sent its alarm to a node that can write.
    const alarms = this.copies.update(withoutCopies(lists.flatMap((list) => list.alarms)))
    if (alarms.length === 0) return emptyList
    return {
      alarms: alarms.slice(0, unstoredLimits.alarms * unstoredLimits.nodes),
      omitted: lists
        .flatMap(({ omitted }) => omitted)
        .slice(0, unstoredLimits.channels * unstoredLimits.nodes),
      forwarded: lists.flatMap(({ forwarded = [] }) => forwarded),
    }
  }

  readonly #isRinging = (report: ListedReport): boolean => {
    const routing = this.#o.liveAlarms.get(alarmId(report))?.routing
    return routing !== undefined && !routing.isHeard && routing.silencedUntil === null
  }

  #omitted(includes: (channel: string) => boolean): number {
    return this.#merged.omitted.reduce((sum, [channel, count]) => sum + (includes(channel) ? count : 0), 0)
  }

  #view({ terms, nodeText, timer, escalates, ...report }: ListedReport, personNo: number): UnstoredAlarm {
    const sender = this.#o.directory.people.get(report.from)
    const {
      alarm,
      text = report.text,
      earlierTexts = [],
      nodeTexts = nodeText ? [nodeText] : [],
    } = this.#o.liveAlarms.get(alarmId(report)) ?? {}
    return {
      ...report,
      rings: report.rings && sender?.no !== personNo,
      sender: sender?.displayName ?? '',
      text,
      priority: priorities[alarm?.priority ?? -1] ?? terms?.priority ?? 'normal',
      ...(alarm?.state && { state: alarm.state }),
      ...(earlierTexts.length > 0 && { earlierTexts }),
      ...(nodeTexts.length > 0 && { nodeTexts }),
    }
  }
}

/** Keeps 1 of the copies that a device has sent to several nodes, or the latest occurrence. @returns oldest first */
function withoutCopies(reports: readonly ListedReport[]): ListedReport[] {
  const kept = new Map<string, ListedReport>()
  for (const report of reports) {
    const key = `${report.copy.prefix} ${report.copy.suffix}`
    const other = kept.get(key)
    if (other === undefined || report.at - other.at > unstoredLimits.skewMs) kept.set(key, report)
    // The second call may have reached only the other node.
    else if ((report.calledAt ?? 0) - (other.calledAt ?? other.at) > unstoredLimits.skewMs)
      kept.set(key, { ...other, calledAt: report.calledAt })
  }
  return [...kept.values()].sort((a, b) => a.at - b.at)
}
