import { once } from 'node:events'
import type { Caller } from '@holdfast/api/contract/calls'
import type { Clock } from '../../../platform/clock.ts'
import { version } from '../../../platform/version.ts'
import type { Attendance } from './attendance.ts'

/** Name of a browser that is not enrolled as a device. */
const pageClient = 'holdfast-browser'

export type PageCaller = Pick<Caller, 'personId' | 'deviceId'> & Partial<Pick<Caller, 'remote'>>

/** Counts an open page as present until the signal aborts. It has no connection, so no alarm reaches it. */
export async function* attendPage(
  presence: Record<'connected' | 'disconnected', (page: Attendance) => void>,
  { caller, away, clock }: { caller: PageCaller; away: boolean; clock: Clock },
  signal: AbortSignal,
): AsyncGenerator<'here'> {
  if (signal.aborted) return
  const { personId, deviceId, remote = '' } = caller
  const openedAt = clock.monotonic()
  const client = deviceId === null ? pageClient : `${pageClient}/${version}`
  const page = {
    personId,
    deviceId,
    client,
    away,
    openedAt,
    meta: { remote },
    silent: 'not-connected',
  } as const
  presence.connected(page)
  try {
    yield 'here'
    if (!signal.aborted) await once(signal, 'abort')
  } finally {
    presence.disconnected(page)
  }
}
