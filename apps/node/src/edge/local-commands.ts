import { msg } from '@holdfast/api/contract/node-text'
import type { Settle } from '../log/log.ts'
import { noChanges } from '../log/settle.ts'
import type { Clock } from '../platform/clock.ts'
import type { ThreadCalls } from '../platform/thread-calls.ts'
import type { DirectPayload } from '../state/apply/channels.ts'
import type { SessionPayload } from '../state/apply/session-payload.ts'
import type { Effect } from '../state/effects.ts'
import type { EdgeThreadCalls } from './edge-thread-calls.ts'
import type { OfflineSessions } from './sessions/offline-sessions.ts'

interface Options {
  store: Pick<ThreadCalls<EdgeThreadCalls>, 'ask'>
  log: { offline: Pick<OfflineSessions, 'open' | 'close'>; admit(): void }
  clock: Clock
  keepsEntries: boolean
  isLive: () => boolean
  tell: (effects: Effect[], at: number) => void
}

/** Applies the control commands that an edge node can decide without the core, and rejects the others. */
export const localCommands =
  ({ store, log, clock, keepsEntries, isLive, tell }: Options) =>
  (name: string, payload: unknown, settle: Settle): void => {
    // Users can sign out even at a read-only node.
    if (name === 'session.end' && !isLive())
      return void log.offline.close((payload as { id: string }).id, settle)
    log.admit()
    if (name === 'session.create' && !isLive())
      return void log.offline.open(payload as SessionPayload, settle)
    if (name !== 'channel.direct' || !keepsEntries)
      throw noChanges(msg`The link to the core is down, so this change is not possible; try again later.`)
    const at = clock.now()
    const opened = (id: string) => {
      tell([{ e: 'changed', kind: 'channel', id }], at)
      settle(null, id, at)
    }
    store
      .ask('openDirect', { payload: payload as DirectPayload, at })
      .then(opened, (error) => settle(error, null, at))
  }
