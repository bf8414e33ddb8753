'use client'

import type { PresenceState } from '@holdfast/api/contract/frames'
import type { PersonView } from '@holdfast/api/contract/people'
import { useQuery } from '@tanstack/react-query'
import { useSubscription } from '@trpc/tanstack-react-query'
import { useCallback, useMemo, useState } from 'react'
import { trpc } from '../../lib/api.ts'
import { mergePresence } from './summary.ts'

/** Everybody's presence, kept current by the node: first all, then what changed. Null until the first batch. */
export function useLivePresence() {
  const [people, setPeople] = useState<ReadonlyMap<string, PresenceState> | null>(null)
  const onData = useCallback(
    (batch: readonly PresenceState[]) => setPeople((known) => mergePresence(known ?? new Map(), batch)),
    [],
  )
  const { status, error, reset } = useSubscription(
    trpc.presence.live.subscriptionOptions(undefined, { onData }),
  )
  const isLive = status === 'pending'
  // At a site whose line is cut nothing is told by itself, and the node still says who is there.
  const asked = useQuery({
    ...trpc.presence.list.queryOptions(),
    enabled: !isLive && error !== null,
  })
  const told = useMemo(() => asked.data && mergePresence(new Map(), asked.data), [asked.data])
  return { people: isLive ? people : (told ?? people), status, error, retry: reset }
}

/** For what carries a presence of some seconds ago: the one of now, or that one while the line to the node is cut. */
export function usePresenceNow(): (person: Pick<PersonView, 'id' | 'presence'>) => PresenceState['state'] {
  const { people, status } = useLivePresence()
  return (person) => (status === 'pending' ? people?.get(person.id)?.state : undefined) ?? person.presence
}
