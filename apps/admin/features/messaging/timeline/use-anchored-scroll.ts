'use client'
import { type RefObject, useCallback, useEffect, useLayoutEffect, useRef } from 'react'

/** This close to the end counts as being there. */
const endPx = 48
/** Estimated height of a row that is not rendered. */
const rowPx = 56

export interface View {
  /** The sequences of the entries whose end is on the screen. */
  shown: number[]
  /** The first rendered entry that ends below the top edge. */
  first: number | null
  isAtEnd: boolean
  /** A panel covers the list. */
  isHidden?: true
}

interface AnchoredScrollOptions {
  /** Changes with every change of what is drawn. */
  content: unknown
  /** Whether the last thing drawn is the newest there is. */
  isAtHead: boolean
  /** Selector of the element to begin at; the end when there is none. */
  beginAt: string
  /** Rows above the rendered ones. The element `spacer` takes their place. */
  rowsAbove?: number
  onView: (view: View) => void
}

interface AnchoredScroll {
  scroller: RefObject<HTMLDivElement | null>
  spacer: RefObject<HTMLDivElement | null>
  onScroll: () => void
  /** Goes to the newest entry, also when it has to be loaded first, and stays at the end while more arrives. */
  toEnd: () => void
  /** Brings an element to the middle and stops following the end. */
  toElement: (element: Element) => void
}

interface Anchor {
  seq: string
  /** Below the upper edge of the list, in pixels. */
  top: number
  /** The list's scroll position when `top` was measured. */
  scrollTop: number
}

/** The index of the first element that ends below `top`. A binary search, because this runs on every scroll event. */
function firstBelow(elements: NodeListOf<HTMLElement>, top: number): number {
  let [low, high] = [0, elements.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (elements.item(middle).getBoundingClientRect().bottom <= top) low = middle + 1
    else high = middle
  }
  return low
}

/** The first entry that can be seen, and those whose end can: of a long one, the end is what is read last. */
function look(box: HTMLElement): { anchor: Anchor | null; shown: number[] } {
  const { top, bottom } = box.getBoundingClientRect()
  const shown: number[] = []
  let anchor: Anchor | null = null
  const elements = box.querySelectorAll<HTMLElement>('[data-seq]')
  for (let index = firstBelow(elements, top); index < elements.length; index++) {
    const element = elements.item(index)
    const place = element.getBoundingClientRect()
    const seq = element.dataset.seq ?? ''
    anchor ??= { seq, top: place.top - top, scrollTop: box.scrollTop }
    // Less than a pixel is lost to rounding.
    if (place.bottom > bottom + 1) break
    shown.push(Number(seq))
  }
  return { anchor, shown }
}

/**
 * Lets the spacer absorb a shift of the rows while its height stays plausible, because setting the scroll position interrupts
 * momentum scrolling. Returns the remaining shift.
 */
function resizeSpacer(spacer: HTMLElement | null, rows: number, shiftPx: number): number {
  if (spacer === null) return shiftPx
  const absorbed = (Number.parseFloat(spacer.style.height) || 0) - shiftPx
  const estimate = rows * rowPx
  const height = absorbed >= estimate / 4 && absorbed <= estimate * 4 ? absorbed : estimate
  spacer.style.height = `${height}px`
  return height - absorbed
}

/**
 * A list that follows its end while the person is there, and otherwise keeps what they read in its place, whatever is
 * added above or below.
 */
export function useAnchoredScroll(options: AnchoredScrollOptions): AnchoredScroll {
  const scroller = useRef<HTMLDivElement>(null)
  const spacer = useRef<HTMLDivElement>(null)
  const follows = useRef(true)
  /** The end was asked for, and the newest entry is not here yet. */
  const seeksHead = useRef(false)
  const hasBegun = useRef(false)
  const anchor = useRef<Anchor | null>(null)
  const widthPx = useRef(0)
  const latest = useRef(options)
  latest.current = options

  /** @param isPlaced false: what is drawn was replaced, and where to look is decided before it is painted */
  const note = useCallback((isPlaced: boolean) => {
    const box = scroller.current
    if (box === null) return
    if (box.clientHeight === 0)
      return latest.current.onView({ shown: [], first: null, isAtEnd: follows.current, isHidden: true })
    widthPx.current = box.clientWidth
    const below = box.scrollHeight - box.scrollTop - box.clientHeight
    follows.current = latest.current.isAtHead && below < endPx
    const seen = look(box)
    anchor.current = seen.anchor
    // What is passed on the way to the newest entry is on the screen for a moment only.
    const shown = isPlaced && !seeksHead.current ? seen.shown : []
    latest.current.onView({ shown, first: seen.anchor && Number(seen.anchor.seq), isAtEnd: follows.current })
    if (!isPlaced) requestAnimationFrame(() => note(true))
  }, [])

  const settle = useCallback(() => {
    const box = scroller.current
    if (box === null) return
    if (box.clientHeight === 0) return note(true)
    const absorb = (shiftPx: number) => resizeSpacer(spacer.current, latest.current.rowsAbove ?? 0, shiftPx)
    if (!hasBegun.current && box.querySelector('[data-seq]') !== null) {
      hasBegun.current = true
      const begin = box.querySelector(latest.current.beginAt)
      follows.current = begin === null
      absorb(0)
      if (begin === null) box.scrollTop = box.scrollHeight
      else begin.scrollIntoView({ block: 'center' })
      anchor.current = null
    }
    let isPlaced = true
    if (seeksHead.current || (follows.current && latest.current.isAtHead)) {
      absorb(0)
      box.scrollTop = box.scrollHeight
      if (latest.current.isAtHead) seeksHead.current = false
    } else if (anchor.current !== null) {
      const element = box.querySelector(`[data-seq="${anchor.current.seq}"]`)
      isPlaced = element !== null
      if (element !== null) {
        const shown = element.getBoundingClientRect().top - box.getBoundingClientRect().top
        // Scrolling whose event has not fired yet is kept. At the end, the browser may have clamped the position instead.
        const isClamped = box.scrollHeight - box.scrollTop - box.clientHeight < 1
        const scrolled = isClamped ? 0 : box.scrollTop - anchor.current.scrollTop
        const { scrollTop } = box
        const shift = absorb(shown + scrolled - anchor.current.top)
        if (Math.abs(shift) >= 0.5) box.scrollTop = scrollTop + shift
      }
    }
    note(isPlaced)
  }, [note])

  // biome-ignore lint/correctness/useExhaustiveDependencies: what is drawn is what this has to follow
  useLayoutEffect(settle, [options.content, settle])

  // The box itself changes its height when the composer grows or the window is resized.
  useEffect(() => {
    const box = scroller.current
    if (box === null) return
    const observer = new ResizeObserver(settle)
    observer.observe(box)
    return () => observer.disconnect()
  }, [settle])

  return {
    scroller,
    spacer,
    // A resize can cause a scroll event before the observer runs. Rows that wrap again must not count as scrolling away.
    onScroll: useCallback(
      () => (scroller.current?.clientWidth === widthPx.current ? note(true) : settle()),
      [note, settle],
    ),
    toEnd: useCallback(() => {
      seeksHead.current = true
      settle()
    }, [settle]),
    toElement: useCallback(
      (element: Element) => {
        follows.current = false
        seeksHead.current = false
        element.scrollIntoView({ block: 'center' })
        note(true)
      },
      [note],
    ),
  }
}
