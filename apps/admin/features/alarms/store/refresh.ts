/** Decides when the lists of duty roles and maintenance silences are reloaded. */
import type { Client } from '@holdfast/api/client'

const topics = ['duty', 'silence'] as const
type Topic = (typeof topics)[number]

/** For changes that cause no frame. Hidden tabs do not poll. */
export const pollMs = { live: 30_000, background: 300_000 }
/** Groups a burst of frames, such as a site's queue after a connect. */
const settleMs = 300
/** Lets a scheduled change pass at the node. */
const marginMs = 1_000

/** The list that a notice or queued operation changes. */
export const topicOf = ({ kind, id }: { kind: string; id: string }): Topic | undefined =>
  topics.find((topic) => kind === topic || (kind === 'notice' && id.startsWith(`${topic}-`)))

/** @returns the function that ends this */
export function followChanges(client: Pick<Client, 'on'>, reload: (topic: Topic) => void): () => void {
  const timers = new Map<Topic, ReturnType<typeof setTimeout>>()
  const schedule = (topic: Topic | undefined) => {
    if (topic === undefined || timers.has(topic)) return
    const run = () => {
      timers.delete(topic)
      reload(topic)
    }
    timers.set(topic, setTimeout(run, settleMs))
  }
  const endings = [
    client.on('entry', (entry) => schedule(topicOf(entry))),
    client.on('pending', (entry) => schedule(topicOf(entry))),
    client.on('state', ({ state }) => {
      if (state === 'live' || state === 'read-only') topics.forEach(schedule)
    }),
  ]
  return () => {
    for (const end of endings) end()
    for (const timer of timers.values()) clearTimeout(timer)
  }
}

interface Loaded<Data> {
  state: { data: Data | undefined; dataUpdatedAt: number; status: string }
}

/** Query options that reload a list at its next scheduled change, and at the latest after `maxMs`. */
export function refreshOptions<Data>(maxMs: number, changesInMs: (data: Data) => number[]) {
  const lifeMs = ({ state: { data } }: Loaded<Data>): number =>
    Math.min(maxMs, ...(data === undefined ? [] : changesInMs(data))) + marginMs
  return {
    staleTime: lifeMs,
    refetchInterval: (query: Loaded<Data>): number =>
      query.state.status === 'success'
        ? Math.max(marginMs, query.state.dataUpdatedAt + lifeMs(query) - Date.now())
        : pollMs.live,
  }
}
