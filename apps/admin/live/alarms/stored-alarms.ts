/** Keeps open alarms and unsent answers in the browser under the rules of offline/retention.ts, and shares the user's actions between tabs. */

import type { Client } from '@holdfast/api/client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { type Items, readJson } from '../../lib/storage/items.ts'
import { isCurrentAlarm } from '../../lib/storage/upgrade.ts'
import { readAgainMs, readRows, writeRows } from '../offline/message-store.ts'
import { mayStore } from '../offline/stored-session.ts'
import { isOpen } from './alarm.ts'
import type { AlarmStore, AlarmsState, TabAction } from './alarm-store.ts'
import type { UnsentAnswer } from './answer-outbox.ts'
import type { Unstored } from './unstored-alarms.ts'

const tabAnswersKey = 'holdfast-unsent-answers'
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

/**
 * @param tabStore its copy survives a reload even if policy forbids storage
 * @returns the function that ends this
 */
export function storeAnswers({
  person,
  alarms,
  tabStore,
}: Omit<Parts, 'client'> & { tabStore: Items }): () => void {
  const readTabAnswers = () =>
    readJson<Record<string, UnsentAnswer[]>>(tabStore, tabAnswersKey)?.[person] ?? []
  const writeTabAnswers = (answers: readonly UnsentAnswer[]) =>
    tabStore.write(tabAnswersKey, JSON.stringify({ [person]: answers }))
  const tabs = new BroadcastChannel(`holdfast-alarms ${person}`)
  tabs.onmessage = ({ data }: MessageEvent<TabAction>) => alarms.apply(data)
  alarms.tellOtherTabs = (action) => tabs.postMessage(action)
  alarms.answers.storage = {
    add(answer) {
      writeTabAnswers([...readTabAnswers(), answer])
      void writeRows(person, 'answer', [[answer.id, answer]])
      alarms.tellOtherTabs?.({ kind: 'answer', answer })
    },
    remove(id) {
      writeTabAnswers(readTabAnswers().filter((answer) => answer.id !== id))
      void writeRows(person, 'answer', [[id, null]])
    },
  }
  let retry: ReturnType<typeof setTimeout> | undefined
  const adopt = async (known: readonly UnsentAnswer[]) => {
    const stored = await readRows<UnsentAnswer>(person, 'answer')
    if (!alarms.answers.storage) return
    const latestFirst = [...known, ...(stored ?? [])].sort((a, b) => (a.id < b.id ? 1 : -1))
    for (const answer of latestFirst) alarms.answers.adopt(answer)
    if (stored === null) retry = setTimeout(adopt, readAgainMs, [])
  }
  void adopt(readTabAnswers())
  return () => {
    clearTimeout(retry)
    alarms.answers.storage = undefined
    alarms.tellOtherTabs = undefined
    tabs.close()
  }
}
