import { newId } from '../platform/random.ts'
import { newProgramToken } from '../trust/tokens.ts'
import { ownerName } from './facility.ts'
import type { Step } from './history.ts'

/** A tide gauge that never reports, so its heartbeat alarm rings 10 minutes into the demo. */
export const heartbeatStep = (at: number): Step => ({
  at,
  apply: (history) =>
    history.control('token.createWithHeartbeat', ownerName, {
      id: newId('p'),
      name: 'tide-gauge',
      displayName: 'Tide gauge',
      channels: [history.channel('weather-and-tide').id],
      can: ['post'],
      networks: [],
      token: { id: newId('t'), hash: newProgramToken().hash, lifeMs: null },
      expectEveryMs: 10 * 60_000,
    }),
})
