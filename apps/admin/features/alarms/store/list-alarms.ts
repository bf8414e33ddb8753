import type { AlarmsApi, AlarmsQuery } from '@holdfast/api/contract/alarms'
import { api } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'

/** After a failover, the node may be older than 0.5.0. It refuses `unacknowledged`, and has no cleared alarms. */
export async function listAlarms(query: Partial<AlarmsQuery>): ReturnType<AlarmsApi['list']> {
  try {
    return await api.alarms.list.query(query)
  } catch (error) {
    if (query.state !== 'unacknowledged' || failureOf(error).code !== 'bad-request') throw error
    return api.alarms.list.query({ ...query, state: 'open' })
  }
}
