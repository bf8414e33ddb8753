'use client'
/** When an urgent message in a conversation counts as opened. */
import { type RefObject, useContext, useEffect } from 'react'
import { useHasOverlay } from '../../../components/dialogs/overlays.ts'
import { useHasInput } from '../../../components/hooks/use-has-input.ts'
import { useIsAway } from '../../../components/hooks/use-is-away.ts'
import { useIsWatched } from '../../../live/use-messaging.tsx'
import type { UrgentMessage } from './urgent-inbox.ts'
import { UrgentContext, useUrgent } from './use-urgent.ts'

/** The part of a message that must be in view. One that is taller than the list is opened from the banner. */
const visibleRatio = 0.9

/** Whether an urgent message on the screen can be taken as seen: the page is in use, and nothing covers it. */
export function useIsAttended(): boolean {
  const isWatched = useIsWatched()
  const isAway = useIsAway()
  const hasOverlay = useHasOverlay()
  const hasInput = useHasInput()
  return isWatched && hasInput && !isAway && !hasOverlay
}

interface Timeline {
  channel: string
  scroller: RefObject<HTMLElement | null>
  /** Changes with every change of the drawn messages. */
  content: unknown
  isAtHead: boolean
  isAttended: boolean
  toElement: (element: Element) => void
  onNewest: () => void
}

/** Marks urgent messages as opened when they come into view, and scrolls to the one that the banner asked for. */
export function useUrgentOpening(timeline: Timeline): void {
  const { channel, scroller, content, isAtHead, isAttended, toElement, onNewest } = timeline
  const inbox = useContext(UrgentContext)
  const messages = useUrgent((state) => state.messages)
  const requested = useUrgent((state) => (state.requested?.channel === channel ? state.requested : null))

  // biome-ignore lint/correctness/useExhaustiveDependencies: the elements change with the content
  useEffect(() => {
    if (!isAttended) return
    const keys = new Map<Element, string>()
    for (const message of messages) {
      const element = message.channel === channel ? find(scroller.current, message) : null
      if (element !== null) keys.set(element, message.key)
    }
    if (keys.size === 0) return
    const observer = new IntersectionObserver(
      (changes) => {
        const seen = changes.filter(({ intersectionRatio }) => intersectionRatio >= visibleRatio)
        inbox?.markOpened(seen.flatMap(({ target }) => keys.get(target) ?? []))
      },
      { threshold: visibleRatio },
    )
    for (const element of keys.keys()) observer.observe(element)
    return () => observer.disconnect()
  }, [inbox, messages, channel, scroller, content, isAttended])

  // biome-ignore lint/correctness/useExhaustiveDependencies: as above
  useEffect(() => {
    if (requested === null) return
    // Queued messages are drawn below the newest stored one. The address makes the conversation load a stored one.
    if (requested.seq === null && !isAtHead) return onNewest()
    const element = find(scroller.current, requested)
    if (element !== null) toElement(element)
    // A queued message that is gone was refused while this page was disconnected.
    if (element !== null || requested.seq === null) inbox?.markOpened([requested.key])
  }, [inbox, requested, scroller, content, isAtHead, toElement, onNewest])
}

const find = (scroller: HTMLElement | null, { seq, key }: UrgentMessage): Element | null =>
  scroller?.querySelector(seq === null ? `[data-queued="${CSS.escape(key)}"]` : `[data-seq="${seq}"]`) ?? null
