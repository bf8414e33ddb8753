/**
 * A link to another node names the page's session in its fragment. A sign-out at that node can then end the session although the
 * first node is down, whichever IP address it was opened from.
 */
import { queryClient, trpc } from '../api.ts'
import { browserItems, readJson } from '../storage/items.ts'

const key = 'holdfast-linked-sessions'
const linkedSessionsMax = 8

export function linkSession(url: string): string {
  const sessionId = queryClient.getQueryData(trpc.auth.me.queryKey())?.sessionId
  return sessionId === undefined || url.includes('#') ? url : `${url}#from=${sessionId}`
}

/** The sessions of the pages whose links have led this browser here. */
export const linkedSessions = (): string[] => readJson<string[]>(browserItems, key) ?? []

export function rememberLinkedSession(): void {
  const { hash, pathname, search } = window.location
  const sessionId = /^#from=(\w{1,64})$/.exec(hash)?.[1]
  if (sessionId === undefined) return
  const sessions = [...new Set([sessionId, ...linkedSessions()])].slice(0, linkedSessionsMax)
  browserItems.write(key, JSON.stringify(sessions))
  window.history.replaceState(window.history.state, '', pathname + search)
}
