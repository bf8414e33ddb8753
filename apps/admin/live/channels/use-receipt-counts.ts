'use client'
import type { Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import type { ReceiptCounts } from '@holdfast/api/contract/messages'
import { useQuery } from '@tanstack/react-query'
import { useEffect, useRef } from 'react'
import { api } from '../../lib/api.ts'
import { useLive } from '../use-messaging.tsx'

const refetchMs = 60_000
/** The refresh interval while receipts arrive. It is longer than the node caches the counts. */
const liveMs = 1500
const gatherMs = 100
/** Everybody sees the receipts of an urgent message. Their requests must not compete with its delivery. */
const spreadMs = () => 1000 + Math.random() * 4000

const batches = new Map<string, { seqs: number[]; answer: Promise<ReceiptCounts[]> }>()

/** The messages on the screen share a request. */
async function loadCounts(channel: string, seq: number, isOwn: boolean): Promise<ReceiptCounts | null> {
  const key = `${channel} ${isOwn}`
  let batch = batches.get(key)
  if (batch === undefined || batch.seqs.length === limits.receiptMessages) {
    const seqs: number[] = []
    const answer = new Promise((resolve) => setTimeout(resolve, isOwn ? gatherMs : spreadMs())).then(() => {
      batches.delete(key)
      return api.messages.receiptCounts.query({ channel, seqs })
    })
    batch = { seqs, answer }
    batches.set(key, batch)
  }
  batch.seqs.push(seq)
  return (await batch.answer).find((counts) => counts.seq === seq) ?? null
}

/** The receipt counts of a message in a large channel. Only its author receives live receipts, which refresh them. */
export function useReceiptCounts({ channel, seq, from }: Entry): ReceiptCounts | null {
  const isOwn = useLive((state) => state.me?.id === from)
  const live = useLive((state) => (isOwn ? state.marks.get(channel) : undefined))
  const { data, refetch } = useQuery({
    queryKey: ['receipt-counts', channel, seq],
    queryFn: () => loadCounts(channel, seq, isOwn),
    refetchInterval: refetchMs,
  })
  const dueRefreshes = useRef(0)
  useEffect(() => {
    // The first may be answered from the node's cache.
    if (live) dueRefreshes.current = 2
  }, [live])
  useEffect(() => {
    if (!isOwn) return
    let timer: ReturnType<typeof setTimeout>
    const tick = () => {
      // Aligned to the clock, so that all messages refresh in 1 request.
      timer = setTimeout(tick, liveMs - (Date.now() % liveMs))
      if (dueRefreshes.current === 0) return
      dueRefreshes.current -= 1
      void refetch({ cancelRefetch: false })
    }
    timer = setTimeout(tick, liveMs)
    return () => clearTimeout(timer)
  }, [isOwn, refetch])
  return data ?? null
}
