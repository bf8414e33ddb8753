'use client'
import { t } from '@lingui/core/macro'
import { useMutation } from '@tanstack/react-query'
import { TRPCClientError } from '@trpc/client'
import { useToasts } from '../components/notice/toasts.tsx'
import { failureOf } from '../lib/errors.ts'
import type { Messaging } from './messaging.ts'
import { useMessaging } from './use-messaging.tsx'

type Operation = Parameters<Messaging['perform']>[0]

/** Resolves when the node has stored or queued the operation. Fails without a connection, so that it cannot apply hours later. */
export function usePerform(): (operation: Operation) => Promise<void> {
  const messaging = useMessaging()
  const toasts = useToasts()
  return async (operation) => {
    // Shown like any request without a response.
    if (messaging.state.link.state !== 'live') throw new TRPCClientError('Not connected')
    if (await messaging.perform(operation, (error) => toasts.failure(failureOf(error))))
      toasts.info(t`Applied at this site`, t`Other sites follow when the link to the core is restored.`)
  }
}

/** `usePerform` for a button: a failure becomes a toast. */
export function useOperation(onSuccess: () => unknown = () => {}) {
  const toasts = useToasts()
  const { mutate, isPending } = useMutation({
    mutationFn: usePerform(),
    onSuccess,
    onError: (error) => toasts.failure(failureOf(error)),
  })
  return (operation: Operation): void => {
    if (!isPending) mutate(operation)
  }
}
