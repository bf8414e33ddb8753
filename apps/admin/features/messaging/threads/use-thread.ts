'use client'
import { useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { api } from '../../../lib/api.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { type Thread, ThreadFeed, threadInWindow } from './thread-feed.ts'

/** The live thread of a stored message. Without a connection, it is as complete as the channel's window. */
export function useThread(channel: string, seq: number | undefined) {
  const messaging = useMessaging()
  const entries = useLive((state) => state.conversations.get(channel)?.entries)
  const isConnected = useLive((state) => state.link.state === 'live')
  const floor = useLive((state) => state.channels.get(channel)?.floor)
  const [loaded, setLoaded] = useState<Thread | null>(null)
  const [failure, setFailure] = useState<unknown>(null)
  const [attempt, setAttempt] = useState(0)
  const feed = useRef<ThreadFeed | null>(null)
  // The window is dropped when stored entries have changed, such as after a rollback.
  const hasWindow = entries !== undefined

  // biome-ignore lint/correctness/useExhaustiveDependencies: the extra values are the reasons to read the thread again
  useEffect(() => {
    if (seq === undefined || !isConnected) return
    const own: ThreadFeed = new ThreadFeed(
      (range) => api.messages.thread.query({ channel, ...range }),
      (thread) => feed.current === own && setLoaded(thread),
    )
    const fail = (error: unknown) => feed.current === own && setFailure(error)
    feed.current = own
    setFailure(null)
    own.load(seq).catch(fail)
    const stop = messaging.onEntry((entry) => {
      if (entry.channel === channel) own.receive(entry).catch(fail)
    })
    return () => {
      feed.current = null
      stop()
    }
  }, [messaging, channel, seq, isConnected, hasWindow, floor, attempt])

  const thread = useMemo(
    () => loaded ?? (entries === undefined || seq === undefined ? null : threadInWindow(entries, seq)),
    [loaded, entries, seq],
  )
  const loadOlder = useCallback(async () => feed.current?.loadOlder().catch(setFailure), [])
  return {
    thread,
    failure,
    retry: () => setAttempt(attempt + 1),
    loadOlder,
  }
}
