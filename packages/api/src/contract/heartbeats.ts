/** A program with a heartbeat raises an alarm when it sends nothing for its interval. */

import { unitMs } from './duration.ts'

export const heartbeatIntervalMs = { min: 10 * unitMs.s, max: 35 * unitMs.d } as const
export const heartbeatAlarmKey = 'holdfast-heartbeat'
/** The key of the alarm about 1 silent address of a source that has several. */
export const addressAlarmKey = (address: string): string => `${heartbeatAlarmKey}:${address}`
/** The key of the alarm about a failed run. */
export const heartbeatFailureKey = 'holdfast-heartbeat-failure'
export const heartbeatPath = '/api/v1/heartbeat'

/** A request to this URL records a beat without posting. */
export const heartbeatUrl = (node: string, token: string): string => `${node}${heartbeatPath}/${token}`

export interface HeartbeatView {
  expectEveryMs: number
  /**
   * `waiting`: for the first beat, or for the first one after a node's downtime. `paused`: the program is suspended or its tokens are
   * revoked. `unknown`: its site is disconnected. `failed`: its latest run has reported a failure.
   */
  state: 'waiting' | 'healthy' | 'missing' | 'failed' | 'paused' | 'unknown'
  /** With `missing`: the silent addresses of a source that has several. */
  missingAddresses?: string[]
  /** Null: none is known. A site's beats appear up to 1 minute late. */
  lastBeatAt: number | null
  /** The name of the edge node that monitors it; null: the core does. */
  site: string | null
}
