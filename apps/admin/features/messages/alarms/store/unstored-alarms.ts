import type { Client } from '@holdfast/api/client'
import type { UnstoredFrame } from '@holdfast/api/contract/alarm-state'

export type Unstored = Omit<UnstoredFrame, 't'>

export const noUnstored: Unstored = { alarms: [], omitted: 0 }

/** After a connect, a node that has unstored alarms sends them within this time. */
const resendMs = 2_000

/** Reports the node's list of unstored alarms. The list stays while there is no connection. @returns the function that ends this */
export function followUnstored(client: Pick<Client, 'on'>, onChange: (list: Unstored) => void): () => void {
  let isStale = false
  let nodeUrl: string | undefined
  let timer: ReturnType<typeof setTimeout> | undefined
  const endings = [
    () => clearTimeout(timer),
    client.on('unstored', (list) => {
      isStale = false
      onChange(list)
    }),
    client.on('state', ({ state, url }) => {
      clearTimeout(timer)
      // A client leaves a read-only node without losing its connection first.
      if (url !== nodeUrl) isStale = true
      nodeUrl = url
      if (state === 'live' || state === 'read-only')
        timer = setTimeout(() => isStale && onChange(noUnstored), resendMs)
      else if (state !== 'syncing') isStale = true
    }),
  ]
  return () => {
    for (const end of endings) end()
  }
}
