/** Keeps open alarms in the browser under the rules of offline/retention.ts. */

import type { Client } from '@holdfast/api/client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { isCurrentAlarm } from '../../lib/storage/upgrade.ts'
import { readRows, writeRows } from '../offline/message-store.ts'
import { mayStore } from '../offline/stored-session.ts'
import { isOpen } from './alarm.ts'
import type { AlarmStore, AlarmsState } from './alarm-store.ts'
import type { Unstored } from './unstored-alarms.ts'

const storedAlarmsMax = 500
const storedCharactersMax = 1_000_000
/** Changes within this time are written together. */
const writeDelayMs = 250
/** A connection that neither opens nor fails within this time counts as down. */
const showAfterMs = 2_000
/** Older unstored alarms are not shown again, because they have probably been stored. */
const unstoredLifeMs = 3600_000

interface Snapshot {
  /** By this computer's clock. */
  at: number
  alarms: AlarmView[]
  unstored?: Unstored
}

interface Parts {
  person: string
  client: Pick<Client, 'on' | 'state'>
  alarms: AlarmStore
}

function snapshotOf({ all, waiting, unstored }: AlarmsState): Snapshot {
  const alarms: AlarmView[] = []
  let characters = 0
  for (const alarm of new Set([...waiting, ...all.filter(isOpen)])) {
    if (alarm.unstored) continue
    characters += alarm.text.length
    if (alarms.length === storedAlarmsMax || characters > storedCharactersMax) break
    alarms.push({ ...alarm, remainingMs: alarm.dueAt - performance.now() })
  }
  return { at: Date.now(), alarms, unstored }
}

/** Returns the function that ends this. */
export function storeOpenAlarms({ person, client, alarms }: Parts): () => void {
  const restore = async () => {
    if (alarms.state.connects > 0 || !mayStore(person)) return
    const [stored] = (await readRows<Snapshot>(person, 'alarms')) ?? []
    if (stored === undefined) return
    const ageMs = Math.max(0, Date.now() - stored.at)
    alarms.restore(
      stored.alarms
        .filter(isCurrentAlarm)
        .map((each) => ({ ...each, remainingMs: Math.max(0, each.remainingMs - ageMs) })),
    )
  }
  // No connection brings back the unstored alarms of a node that is down.
  if (mayStore(person))
    void readRows<Snapshot>(person, 'alarms').then((rows) => {
      const [stored] = rows ?? []
      if (stored?.unstored && Date.now() - stored.at < unstoredLifeMs) alarms.unstored.keep(stored.unstored)
    })
  const showing = setTimeout(restore, showAfterMs)
  let writing: ReturnType<typeof setTimeout> | undefined
  const write = () => {
    writing = undefined
    void writeRows(person, 'alarms', [['open', snapshotOf(alarms.state)]])
  }
  const endings = [
    client.on('state', ({ state }) => {
      if (state === 'waiting') void restore()
    }),
    alarms.published.subscribe(() => {
      // A disconnected tab must not overwrite newer data.
      if (alarms.state.connects > 0 && (client.state === 'live' || client.state === 'read-only'))
        writing ??= setTimeout(write, writeDelayMs)
    }),
  ]
  return () => {
    clearTimeout(showing)
    clearTimeout(writing)
    for (const end of endings) end()
  }
}

/** Dismisses a notice of requests for help in all tabs. Returns the function that ends this. */
export function shareDismissals({ person, alarms }: Omit<Parts, 'client'>): () => void {
  const tabs = new BroadcastChannel(`holdfast-dismissals ${person}`)
  tabs.onmessage = ({ data }: MessageEvent<string>) => alarms.forgetHelp(data)
  alarms.tellOtherTabs = (key) => tabs.postMessage(key)
  return () => {
    alarms.tellOtherTabs = undefined
    tabs.close()
  }
}
