'use client'
import { useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { type Conversation, hasRow, reachesHead } from '../../../live/channels/conversation.ts'
import { nextRange, type Rows, rangeAround, rowIndex } from './rendered-rows.ts'
import type { View } from './use-anchored-scroll.ts'

const typicalRowPx = 50
/** The header and the composer take at least this much of the window's height. */
const surroundingsPx = 120
/** This many rows before an end of the loaded window, the next page is fetched. */
const fetchRows = 30

/** The viewport rests once its first row has not changed for this long. */
const restMs = 300

/** Whether dropping rows could end a selection, the focus or a voice note. */
const isInUse = (list: HTMLElement | null): boolean =>
  list !== null &&
  (list.querySelector(':focus') !== null ||
    getSelection()?.type === 'Range' ||
    [...list.querySelectorAll('audio')].some(({ paused }) => !paused))

interface RenderedRowsOptions {
  conversation: Conversation
  /** The sequence to begin at; null: the end. */
  beginAt: number | null
  /** A row that is rendered as soon as it is loaded. */
  jumpTo: number | null
  /** Changes with each jump, also to the same row. */
  jumpKey: string
  /** A row that stays rendered. */
  requested: number | null
  onOlder: () => void
  onNewer: () => void
}

/** Keeps the rendered range, and the loaded window, around the view that `follow` reports. */
export function useRenderedRows({
  conversation,
  beginAt,
  jumpTo,
  jumpKey,
  requested,
  onOlder,
  onNewer,
}: RenderedRowsOptions) {
  const [screenful] = useState(() =>
    Math.max(1, Math.ceil((window.innerHeight - surroundingsPx) / typicalRowPx)),
  )
  const rows = useMemo(
    (): Rows => ({
      sequences: conversation.entries.filter(hasRow).map(({ seq }) => seq),
      isAtHead: reachesHead(conversation),
      screenful,
    }),
    [conversation, screenful],
  )
  const end = Number.POSITIVE_INFINITY
  const [range, setRange] = useState(() => rangeAround(rows, beginAt ?? end))
  const [seeksEnd, setSeeksEnd] = useState(false)
  const [isScrolling, setIsScrolling] = useState(false)
  const [jumped, setJumped] = useState<string | null>(null)
  const has = (seq: number) => seq >= range.from && seq <= range.to
  const target = jumpTo !== null && rows.sequences.includes(jumpTo) ? jumpTo : null
  if (requested !== null && !has(requested) && rows.sequences.includes(requested))
    setRange(rangeAround(rows, requested))
  else if (jumpKey !== jumped && (target !== null || jumpTo === null)) {
    setJumped(jumpKey)
    if (target !== null && !has(target)) setRange(rangeAround(rows, target))
  } else if (seeksEnd && rows.isAtHead) {
    setSeeksEnd(false)
    if (range.to !== end) setRange(rangeAround(rows, end))
  } else if (rows.sequences.length > 0 && !rows.sequences.some(has))
    setRange(rangeAround(rows, target ?? end))

  const frame = useRef(0)
  const motion = useRef<{ first: number | null; direction?: 'up' | 'down' }>({ first: null })
  const rest = useRef<ReturnType<typeof setTimeout>>(undefined)
  const step = useRef(() => {})
  /** The margins wait, so that they do not delay the first screenful. */
  const isOpening = useRef(true)
  useEffect(() => {
    const opening = setTimeout(() => {
      isOpening.current = false
      step.current()
    }, restMs)
    return () => {
      cancelAnimationFrame(frame.current)
      clearTimeout(opening)
      clearTimeout(rest.current)
      frame.current = 0
    }
  }, [])
  const follow = ({ first, shown, isAtEnd, isHidden }: View, list: HTMLElement | null) => {
    const previous = motion.current.first
    if (isAtEnd || first === null || previous === null) motion.current = { first }
    else if (first !== previous) {
      motion.current = isInUse(list) ? { first } : { first, direction: first < previous ? 'up' : 'down' }
      clearTimeout(rest.current)
      rest.current = setTimeout(() => {
        motion.current = { first: motion.current.first }
        step.current()
      }, restMs)
    }
    step.current = () => {
      const { direction } = motion.current
      if (isScrolling !== (direction !== undefined)) setIsScrolling(!isScrolling)
      if (isHidden) return
      if (isOpening.current && isAtEnd && first !== null && first > range.from) return
      // Queued messages may fill the viewport below the last row.
      const visible = { from: first ?? range.to, to: shown.at(-1) ?? first ?? range.to }
      const next = nextRange(rows, range, visible, direction)
      if (next !== range) setRange((now) => (now === range ? next : now))
      if (rowIndex(rows, visible.from) < fetchRows) onOlder()
      if (!rows.isAtHead && rows.sequences.length - rowIndex(rows, visible.to) < fetchRows) onNewer()
    }
    frame.current ||= requestAnimationFrame(() => {
      frame.current = 0
      step.current()
    })
  }
  return {
    range,
    has,
    isScrolling,
    rowsAbove: Math.max(0, rowIndex(rows, range.from)),
    /** Whether the channel's newest row is rendered. */
    isAtHead: rows.isAtHead && range.to >= (rows.sequences.at(-1) ?? 0),
    follow,
    seekEnd: useCallback(() => setSeeksEnd(true), []),
  }
}
