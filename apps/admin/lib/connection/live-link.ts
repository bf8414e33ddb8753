import type { LiveQueries } from '@holdfast/api/client/live-queries'
import type { AppRouter } from '@holdfast/api/router'
import { type Operation, TRPCClientError, type TRPCLink } from '@trpc/client'
import { observable } from '@trpc/server/observable'

function usesConnection(live: LiveQueries, { type, path }: Operation): boolean {
  // It tells whose cookie the browser has now, and whether the node responds at all.
  if (path === 'auth.me') return false
  // These cannot wait for the connection, which needs their results.
  if (path === 'devices.mine' || path === 'auth.failover') return live.isLive
  return type === 'query' && live.isInUse
}

/** Sends queries over the page's connection, where they need no TLS handshake. Everything else goes to the next link. */
export function liveLink(live: LiveQueries): TRPCLink<AppRouter> {
  return () =>
    ({ op, next }) => {
      if (!usesConnection(live, op)) return next(op)
      return observable((observer) => {
        const fail = (error: unknown) => observer.error(TRPCClientError.from(error as Error))
        const onAbort = () => fail(op.signal?.reason)
        op.signal?.addEventListener('abort', onAbort)
        live.query(op.path, op.input).then((data) => {
          observer.next({ result: { data } })
          observer.complete()
        }, fail)
        return () => op.signal?.removeEventListener('abort', onAbort)
      })
    }
}
