import { type TellFrame, unstoredKind } from '../../../../edge/link/protocol.ts'
import type { Log } from '../../../../log/log.ts'
import { mayRead } from '../../../../state/conversation.ts'
import type { Directory } from '../../../../state/directory.ts'
import { isServedAt } from '../../../../state/edge-scope.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import { channelsOf, emptyList, type SpoolList } from '../../../alarms/runtime/unstored/spool-list.ts'

interface Options {
  directory: Directory
  log: Pick<Log, 'index'>
  edgeId: string
  /** The numbers of the users whose pagers have authenticated for forwarded pages. */
  subscribers: () => number[]
}

/** The unstored alarms for 1 edge link. Only the latest list waits, so a slow link has no backlog. */
export class UnstoredFeed {
  readonly #o: Options
  #latest = ''
  #due: { payload: SpoolList; index: number } | null = null

  constructor(options: Options) {
    this.#o = options
  }

  /** @returns whether the edge node's part of the list has changed */
  update(list: SpoolList): boolean {
    const payload = this.#select(list)
    const text = JSON.stringify(payload)
    if (text === this.#latest) return false
    this.#latest = text
    this.#due = { payload, index: this.#o.log.index }
    return true
  }

  /** @param recordsIndex the log index up to which the edge node has the records; a list must not overtake a revocation */
  take(recordsIndex: number): TellFrame | null {
    if (this.#due === null || this.#due.index > recordsIndex) return null
    const { payload } = this.#due
    this.#due = null
    return { t: 'tell', kind: unstoredKind, payload }
  }

  #select(list: SpoolList): SpoolList {
    const { directory, edgeId, subscribers } = this.#o
    const edge = directory.edges.get(edgeId)
    if (edge === undefined) return emptyList
    const users = subscribers()
    const replicated = new Set<string>()
    const forwarded: NonNullable<SpoolList['forwarded']> = []
    for (const channel of channelsOf(list).flatMap((id) => directory.channels.get(id) ?? [])) {
      const readers = users.filter((no) => mayRead(channel, no))
      if (isServedAt(directory, edge, channel)) replicated.add(channel.id)
      else if (readers.length > 0) forwarded.push({ id: channel.id, name: channel.name, readers })
    }
    const { pagerText } = facilitySettings(directory)
    return {
      alarms: list.alarms.flatMap((alarm) => {
        if (replicated.has(alarm.channel)) return alarm
        if (!alarm.rings || !forwarded.some(({ id }) => id === alarm.channel)) return []
        // The site lacks the channel's alarms and silences, so the core has decided. A key may quote the text.
        const terms = { priority: alarm.terms.priority, ack: alarm.terms.ack }
        return { ...alarm, terms, ...(!pagerText && { text: '', nodeText: undefined }) }
      }),
      omitted: list.omitted.filter(([channel]) => replicated.has(channel)),
      ...(forwarded.length > 0 && { forwarded }),
    }
  }
}
