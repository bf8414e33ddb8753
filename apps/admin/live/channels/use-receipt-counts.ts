'use client'
import type { Entry } from '@holdfast/api/contract/frames'
import type { ReceiptCounts } from '@holdfast/api/contract/messages'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../lib/api.ts'
import { useLive } from '../use-messaging.tsx'

/** Everybody sees the receipts of an urgent message, but only its author follows them closely. */
const othersDelayMs = 30_000

/** The receipt counts of a message in a large channel. */
export function useReceiptCounts({ channel, seq, from }: Entry): ReceiptCounts | null {
  const isOwn = useLive((state) => state.me?.id === from)
  const meta = { delayMs: isOwn ? 0 : othersDelayMs }
  return (
    useQuery(trpc.messages.receiptCounts.queryOptions({ channel, seqs: [seq] }, { meta })).data?.[0] ?? null
  )
}
