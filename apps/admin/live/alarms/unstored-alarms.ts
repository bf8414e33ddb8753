import type { Client, ClientEvents } from '@holdfast/api/client'
import { alarmId, type UnstoredAlarm, type UnstoredFrame } from '@holdfast/api/contract/alarm-state'
import { type Alarm, noRevision } from './alarm.ts'

export type Unstored = Omit<UnstoredFrame, 't'>

export const noUnstored: Unstored = { alarms: [], omitted: 0 }

/** After a connect, a node that has unstored alarms sends them within this time. */
const resendMs = 2_000
const checkEveryMs = 5_000
/** The latest messages that are compared with the lists of other nodes. */
const comparedEntries = 500
/** The source of the alarms of earlier connections. */
const leftBehind = ''

export interface UnstoredSources {
  /** Whether the page's node reaches every cluster member. */
  hearsAll(): Promise<boolean>
  /** By URL, the lists of the members that this browser reaches but its node does not. */
  askIsolated(): Promise<[string, Unstored][]>
  /** @returns the function that cancels the timer */
  setTimer(run: () => void, ms: number): () => void
}

const isCopy = (
  { id, at, ...entry }: ClientEvents['entry'],
  { channel, from, copy }: UnstoredAlarm,
): boolean =>
  entry.from === from &&
  entry.channel === channel &&
  copy !== undefined &&
  at >= copy.since &&
  (id === copy.id || (id.startsWith(`${copy.prefix}.`) && id.endsWith(copy.suffix)))

/** A spooled report as an alarm that nobody can answer. One that opens no alarm, such as an all-clear, counts as ended. */
export function unstoredView(report: UnstoredAlarm, channelName: string | null | undefined): Alarm {
  const { channel, from, id, at, text, sender, rings, earlierTexts, nodeTexts, calledAt } = report
  const { priority, state = rings ? 'ringing' : 'ended' } = report
  return {
    ...{ channel, from, id, at, text, priority, state, ...(earlierTexts && { earlierTexts }) },
    ...(nodeTexts && { nodeTexts }),
    ...(calledAt !== undefined && { calledAt }),
    ...{
      key: alarmId(report),
      seq: 0,
      revision: noRevision,
      channelName: channelName ?? null,
      senderName: sender,
    },
    ...{ unstored: true, actions: [], mine: 'waiting', canManage: false, ...(!rings && { standby: true }) },
    ...{
      ack: { withinMs: 0, from: 'any' },
      remainingMs: 0,
      dueAt: Number.MAX_SAFE_INTEGER,
      step: 0,
      grouped: 0,
      closed: null,
    },
    ...{ recipients: 0, acknowledged: 0, takenBy: null, unsent: null, newHelpRequests: 0 },
  }
}

/**
 * Merges the unstored alarms of the page's node with those of other members. Another member's alarm stays until it arrives as a
 * message or every member is reachable, because it may still wait in an unreachable node's spool.
 */
export class UnstoredLists {
  readonly #onChange: (list: Unstored) => void
  #own = noUnstored
  /** By URL, or `leftBehind`. */
  readonly #others = new Map<string, Unstored>()
  #entries: ClientEvents['entry'][] = []
  /** The IDs of the alarms in `#others` that have arrived as messages. */
  #stored = new Set<string>()

  constructor(onChange: (list: Unstored) => void) {
    this.#onChange = onChange
  }

  /** Shows the list of an earlier connection or page. */
  keep({ alarms, omitted }: Unstored): void {
    if (alarms.length === 0) return
    const earlier = this.#others.get(leftBehind)?.alarms ?? []
    this.#others.set(leftBehind, { alarms: [...earlier, ...alarms], omitted })
    this.#show()
  }

  /** @returns the function that ends this */
  follow(client: Pick<Client, 'on' | 'channels'>, sources?: UnstoredSources): () => void {
    let nodeUrl: string | undefined
    let stopChecks: (() => void) | undefined
    const endings = [
      () => stopChecks?.(),
      client.on('unstored', (list) => {
        this.#own = list
        this.#adopt(list)
        this.#show()
      }),
      client.on('entry', (entry) => {
        if (this.#entries.push(entry) > comparedEntries) this.#entries.shift()
        if (this.#others.size > 0) this.#show([entry])
      }),
      client.on('state', ({ state, url }) => {
        stopChecks?.()
        const isConnected = state === 'live' || state === 'read-only'
        // A client leaves a read-only node without losing its connection first.
        if (url !== nodeUrl || !(isConnected || state === 'syncing')) {
          const own = this.#own
          this.#own = noUnstored
          this.keep(own)
        }
        nodeUrl = url
        if (isConnected && sources) stopChecks = this.#startChecks(client, sources)
      }),
    ]
    return () => {
      for (const end of endings) end()
    }
  }

  #startChecks(client: Pick<Client, 'channels'>, sources: UnstoredSources): () => void {
    let isStopped = false
    const check = async (): Promise<void> => {
      const hadOthers = this.#others.size > 0
      const [lists, hearsAll] = await Promise.all([
        sources.askIsolated().catch(() => []),
        hadOthers && sources.hearsAll().catch(() => false),
      ])
      if (isStopped) return
      if (hearsAll) this.#others.clear()
      for (const [url, list] of lists) {
        this.#others.set(url, list)
        this.#adopt(list)
      }
      // An isolated node does not know that the user has left a channel.
      for (const source of this.#others.keys())
        this.#filter(source, (each) => client.channels.has(each.channel))
      if (hadOthers || this.#others.size > 0) this.#show()
      cancel = sources.setTimer(check, checkEveryMs)
    }
    let cancel = sources.setTimer(check, resendMs)
    return () => {
      isStopped = true
      cancel()
    }
  }

  /** A node that lists an alarm will also report its end. */
  #adopt({ alarms }: Unstored): void {
    this.#filter(leftBehind, ({ id }) => !alarms.some((each) => each.id === id))
  }

  #filter(source: string, isKept: (alarm: UnstoredAlarm) => boolean): void {
    const list = this.#others.get(source) ?? noUnstored
    const alarms = list.alarms.filter(isKept)
    if (alarms.length === 0) this.#others.delete(source)
    else this.#others.set(source, { ...list, alarms })
  }

  #show(entries = this.#entries): void {
    const others = [...this.#others.values()]
    const listed = others.flatMap(({ alarms }) => alarms)
    const isStored = (alarm: UnstoredAlarm) =>
      this.#stored.has(alarm.id) || entries.some((entry) => isCopy(entry, alarm))
    this.#stored = new Set(listed.filter(isStored).map(({ id }) => id))
    const waiting = [...listed.filter(({ id }) => !this.#stored.has(id)), ...this.#own.alarms]
    const alarms = [...new Map(waiting.map((alarm) => [alarm.id, alarm])).values()]
    // The lists can overlap, so their counts cannot be added.
    const omitted = Math.max(
      this.#own.omitted,
      ...others.map((list) => (alarms.length > 0 ? list.omitted : 0)),
    )
    this.#onChange({ alarms, omitted })
  }
}
