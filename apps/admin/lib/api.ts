import './zod-without-eval.ts'
import { LiveQueries } from '@holdfast/api/client/live-queries'
import { withinBudget } from '@holdfast/api/client/patience'
import type { Caller } from '@holdfast/api/contract/calls'
import type { AppRouter } from '@holdfast/api/router'
import { MutationCache, QueryCache, QueryClient } from '@tanstack/react-query'
import { createTRPCClient, createTRPCUntypedClient, httpLink, TRPCClientError } from '@trpc/client'
import { createTRPCOptionsProxy } from '@trpc/tanstack-react-query'
import { signingKey } from './auth/call-proof.ts'
import { policyLink, roleRefusal } from './auth/policy-link.ts'
import { proofLink } from './auth/proof-link.ts'
import { betweenSignIns, reportSessionEnd } from './auth/session-end.ts'
import { learnNodeTime } from './clock.ts'
import { followQueryCache, isKeptCurrent } from './connection/live-cache.ts'
import { liveLink } from './connection/live-link.ts'
import { markReachable, markUnreachable, onRecovery } from './connection/reachability.ts'
import { noteReadOnly } from './connection/read-only.ts'
import { failureOf, signedOutCodes } from './errors.ts'
import { fetchAtNode, loadFailover } from './failover/current-node.ts'

const endpoint = '/trpc'
/** Where a facility that admits only approved devices demands a proof of this browser's key. */
const provenPrefixes = ['messages', 'files', 'alarms', 'silences', 'profiles'].map(
  (area) => `${endpoint}/${area}.`,
)

/** A query is tried again this often when the node does not answer; a refusal is never tried again. */
const queryRetries = 2
/** What was loaded counts as fresh so long: moving between pages does not load it twice. */
const freshMs = 5_000
/** The longest wait for the node to confirm a session after a refusal. */
const renewalCheckMs = 5_000

/** Every failure passes here once: it may mean that the node is gone, or that the session is. */
export function noteFailure(error: unknown): void {
  const failure = failureOf(error)
  if (failure.code === 'unreachable') markUnreachable()
  else if (signedOutCodes.has(failure.code))
    void recheckSession().then((verdict) => verdict === 'unknown' && endSession(error))
  else if (failure.code === 'no-quorum') noteReadOnly(failure.text)
}

/** Ignores a failover, because only the page's own node gets a new cookie. */
const ownNode = createTRPCUntypedClient({ links: [httpLink<AppRouter>({ url: endpoint })] })
const forgetCredential = async () => await (await loadFailover())?.forget()
const knownSession = () => queryClient.getQueryData(trpc.auth.me.queryKey())
const refusalOf = (path: string): TRPCClientError<AppRouter> | null => roleRefusal(knownSession(), path)

function endSession(refusal: unknown): void {
  void forgetCredential()
  reportSessionEnd(
    failureOf(refusal).code,
    refusal instanceof TRPCClientError ? refusal.data?.cutoffs : undefined,
  )
}

/** `valid`: the browser has a session of the same user. `unknown`: the page had none, or its own node does not respond. */
type Verdict = 'valid' | 'ended' | 'unknown'
let rechecking: Promise<Verdict> | null = null

/** Asks again after a refusal, because a tab may have renewed the session. It reports the verdict `ended` itself. */
export function recheckSession(): Promise<Verdict> {
  const personId = knownSession()?.personId
  if (personId === undefined) return Promise.resolve('unknown')
  rechecking ??= betweenSignIns(() => askOwnNode(personId)).finally(() => {
    rechecking = null
  })
  return rechecking
}

async function askOwnNode(personId: string): Promise<Verdict> {
  try {
    const signal = AbortSignal.timeout(renewalCheckMs)
    const me = (await ownNode.query('auth.me', undefined, { signal })) as Caller
    if (me.personId !== personId) {
      reportSessionEnd('session-ended')
      return 'ended'
    }
    // A page that already knows the new session has requested a failover token for it.
    if (me.sessionId !== knownSession()?.sessionId)
      void forgetCredential().finally(() => queryClient.invalidateQueries())
    return 'valid'
  } catch (error) {
    if (!signedOutCodes.has(failureOf(error).code)) return 'unknown'
    endSession(error)
    return 'ended'
  }
}

const overHttp = httpLink<AppRouter>({
  url: endpoint,
  fetch: (input, init) => fetchFromNode(input as string, init as RequestInit),
})
const http = createTRPCUntypedClient({ links: [overHttp] })

/** Carries the page's queries over its connection, and keeps their results current. */
export const liveQueries: LiveQueries = new LiveQueries({
  fetch: (path, input) => (path === 'auth.failover' ? http.mutation(path, input) : http.query(path, input)),
  toError: (error) => TRPCClientError.from({ error }),
  refusalOf,
})

export const queryClient = new QueryClient({
  queryCache: new QueryCache({ onError: noteFailure }),
  mutationCache: new MutationCache({ onError: noteFailure, onSuccess: () => noteReadOnly(null) }),
  defaultOptions: {
    // The node works without internet, so the browser's idea of being online says nothing.
    queries: {
      networkMode: 'always',
      staleTime: freshMs,
      refetchOnMount: (query) => !isKeptCurrent(query, liveQueries),
      refetchOnWindowFocus: () => !liveQueries.isLive,
      retry: (failures, error) => failures < queryRetries && failureOf(error).code === 'unreachable',
    },
    mutations: { networkMode: 'always' },
  },
})

followQueryCache(queryClient.getQueryCache(), liveQueries)

// After the other listeners, one of which reconnects.
onRecovery(() => queueMicrotask(() => void queryClient.invalidateQueries()))

async function fetchFromNode(input: string, init: RequestInit): Promise<Response> {
  const url = new URL(input, window.location.href)
  const answer = await withinBudget(async () => {
    const key = provenPrefixes.some((prefix) => url.pathname.startsWith(prefix))
      ? await signingKey({ queryClient, trpc })
      : null
    return fetchAtNode(url.pathname + url.search, init, key)
  }, init.signal)
  learnNodeTime(answer.headers.get('date'))
  markReachable()
  return answer
}

/** Calls without React: `api.auth.logout.mutate()`. */
export const api = createTRPCClient<AppRouter>({
  links: [policyLink(refusalOf), proofLink(), liveLink(liveQueries), overHttp],
})

/** Options for TanStack Query: `useQuery(trpc.people.list.queryOptions({ text }))`. */
export const trpc = createTRPCOptionsProxy<AppRouter>({ client: api, queryClient })
