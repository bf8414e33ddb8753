import type { Client } from '@holdfast/api/client'
import type { UnstoredFrame } from '@holdfast/api/contract/alarm-state'

export type Unstored = Omit<UnstoredFrame, 't'>

export const noUnstored: Unstored = { alarms: [], omitted: 0 }

/** After a connect, a node that has unstored alarms sends them within this time. */
const resendMs = 2_000

/** A stored alarm begins like its unstored text; the notes at the end differ. */
const comparedCharacters = 80

/**
 * Reports the node's list of unstored alarms. The list stays while there is no connection. At another node, an alarm stays until it
 * arrives as a message or every member is reachable, because it may still wait in an unreachable node's spool.
 * @returns the function that ends this
 */
export function followUnstored(
  client: Pick<Client, 'on'>,
  onChange: (list: Unstored) => void,
  hearsAll: () => Promise<boolean> = async () => true,
): () => void {
  let shown = noUnstored
  let isStale = false
  let nodeUrl: string | undefined
  let timer: ReturnType<typeof setTimeout> | undefined
  const show = (list: Unstored): void => {
    shown = list
    onChange(list)
  }
  const expire = async (): Promise<void> => {
    if (!isStale || shown.alarms.length === 0) return
    timer = setTimeout(expire, 5 * resendMs)
    if ((await hearsAll().catch(() => false)) && isStale) show(noUnstored)
  }
  const endings = [
    () => clearTimeout(timer),
    client.on('unstored', (list) => {
      isStale = false
      show(list)
    }),
    client.on('entry', ({ channel, from, body }) => {
      if (!isStale) return
      const alarms = shown.alarms.filter(
        (alarm) =>
          alarm.channel !== channel ||
          alarm.from !== from ||
          !body?.startsWith(alarm.text.slice(0, comparedCharacters)),
      )
      if (alarms.length < shown.alarms.length) show(alarms.length === 0 ? noUnstored : { ...shown, alarms })
    }),
    client.on('state', ({ state, url }) => {
      clearTimeout(timer)
      // A client leaves a read-only node without losing its connection first.
      if (url !== nodeUrl) isStale = true
      nodeUrl = url
      if (state === 'live' || state === 'read-only') timer = setTimeout(expire, resendMs)
      else if (state !== 'syncing') isStale = true
    }),
  ]
  return () => {
    for (const end of endings) end()
  }
}
