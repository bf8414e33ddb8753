'use client'
import { targetFields } from '@holdfast/api/client/queued'
import { faultLimits } from '@holdfast/api/contract/fault-list'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useContext } from 'react'
import { trpc } from '../../../lib/api.ts'
import { EntryText } from '../../../live/use-entry-text.ts'
import { MessagingContext } from '../../../live/use-messaging.tsx'

/** For the dialog that removes a member: the faults that they have taken and that the user may hand back. */
export function useTakenFaults(channel: string, person: string, isMember: boolean) {
  // Staff who may not chat have no connection for operations.
  const messaging = useContext(MessagingContext)
  const query = { state: 'taken' as const, channels: [channel], limit: faultLimits.pageRows }
  const { data, isLoading } = useQuery(
    trpc.alarms.faults.queryOptions(query, {
      enabled: isMember && messaging !== null,
      gcTime: 0,
      retry: false,
    }),
  )
  const faults = (data?.faults ?? []).filter(
    (each) => each.takenBy?.person === person && each.actions.includes('handBack'),
  )
  const handBack = (onRefused: (error: unknown) => void) =>
    Promise.all(
      faults.map(({ seq, from, id, revision }) =>
        messaging
          ?.perform(
            {
              t: 'handBackAlarm',
              channel,
              ...targetFields(seq || { from, id }),
              shown: revision,
            },
            { onWait() {}, onRefused },
          )
          .catch(onRefused),
      ),
    )
  const consequence =
    faults.length === 0 ? null : (
      <>
        <p>{t`The faults that they have taken are handed back, and ring again now:`}</p>
        {faults.map((each) => (
          <p key={`${each.from} ${each.id}`} dir="auto">
            <strong>
              <EntryText text={each.text} of={each} />
            </strong>
          </p>
        ))}
      </>
    )
  return { isLoading, consequence, handBack }
}
