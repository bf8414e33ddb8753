'use client'
import { useContext } from 'react'
import { createStore, useStore } from 'zustand'
import { useStoreStatus } from '../offline/message-store.ts'
import { MessagingContext } from '../use-messaging.tsx'
import type { OutboxState } from './outbox.ts'

const noOutbox = createStore<OutboxState>(() => ({
  ...{ operations: [], stored: [], drafts: {}, attachments: {} },
  ...{ isLoaded: false, status: 'saved' },
}))

/** A part of the outbox; `select` has to give the same object as long as nothing changed. */
export const useOutbox = <Part>(select: (state: OutboxState) => Part): Part =>
  useStore(useContext(MessagingContext)?.outbox.store ?? noOutbox, select)

/** Whether everything that is queued survives closing the browser. */
export function useIsOutboxDurable(): boolean {
  const isSaved = useOutbox(({ status }) => status === 'saved')
  return useStoreStatus() === 'on' && isSaved
}
