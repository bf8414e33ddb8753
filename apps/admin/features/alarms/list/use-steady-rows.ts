'use client'
/** Keeps a list usable while its rows change: under the pointer, and with the keyboard. */
import {
  type RefObject,
  useContext,
  useEffect,
  useEffectEvent,
  useLayoutEffect,
  useRef,
  useState,
} from 'react'
import { useHeld } from '../../../components/hooks/use-held.ts'
import { AlarmsContext } from '../../../live/alarms/use-alarms.ts'
import type { Fault } from '../card/fault.ts'

type List = RefObject<HTMLElement | null>

const rowsOf = (list: List): HTMLElement[] => [...(list.current?.children ?? [])] as HTMLElement[]
const cardOf = (row: Element | null | undefined) => row?.firstElementChild as HTMLElement | null | undefined

/** While the pointer moves over the list, each row keeps its place and shows its new state. New rows are appended. */
export function useHeldOrder(list: List, faults: readonly Fault[]): readonly Fault[] {
  const store = useContext(AlarmsContext)
  const held = useHeld(list, faults)
  if (held === null) return faults
  const current = new Map(faults.map((each) => [each.key, each]))
  const keys = new Set(held.map(({ key }) => key))
  return [
    ...held.map((each) => current.get(each.key) ?? store?.of(each) ?? each),
    ...faults.filter(({ key }) => !keys.has(key)),
  ]
}

/** The place of each row's lower edge, apart from scrolling. It also changes when a banner or a taller row above moves the row. */
export function useRowPositions(list: List, faults: readonly Fault[]): readonly number[] {
  const [positions, setPositions] = useState<readonly number[]>([])
  const measure = useEffectEvent(() => {
    const next = rowsOf(list).map(
      (row) => row.offsetTop + row.offsetHeight + (row.offsetParent?.getBoundingClientRect().top ?? 0),
    )
    setPositions((known) => (known.join() === next.join() ? known : next))
  })
  // biome-ignore lint/correctness/useExhaustiveDependencies: new rows have new places
  useLayoutEffect(() => measure(), [faults])
  useEffect(() => {
    const observer = new ResizeObserver(() => measure())
    for (const element of [list.current, list.current?.offsetParent]) if (element) observer.observe(element)
    return () => observer.disconnect()
  }, [list])
  return positions
}

/**
 * The arrow keys move between rows. When the focused row moves away after an answer, the row in its place gets the focus.
 * That is never a button, so a repeated key press answers nothing.
 */
export function useRowFocus(list: List): void {
  const last = useRef<{ element: Element; index: number; state: string | undefined } | null>(null)
  const indexOf = (element: Element) => rowsOf(list).findIndex((row) => row.contains(element))
  const stateAt = (index: number) => cardOf(rowsOf(list)[index])?.dataset.state
  const remember = useEffectEvent(() => {
    const element = document.activeElement
    const index = element === null ? -1 : indexOf(element)
    last.current = element === null || index < 0 ? null : { element, index, state: stateAt(index) }
  })
  const onKeyDown = useEffectEvent((event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
    const target = event.target as Element
    if (step === undefined || target.closest('[popover], [role=menu], audio, video, input')) return
    event.preventDefault()
    cardOf(rowsOf(list)[indexOf(target) + step])?.focus()
  })
  useEffect(() => {
    const listening = new AbortController()
    const { signal } = listening
    document.addEventListener('focusin', () => remember(), { signal })
    list.current?.addEventListener('keydown', (event) => onKeyDown(event), { signal })
    return () => listening.abort()
  }, [list])
  useLayoutEffect(() => {
    if (last.current === null) return
    const { element, index, state } = last.current
    const rows = rowsOf(list)
    const now = indexOf(element)
    const hasMovedAway = element === document.activeElement && now !== index && stateAt(now) !== state
    const successor = cardOf(rows[Math.min(index, rows.length - 1)]) ?? list.current
    if (hasMovedAway) successor?.focus({ preventScroll: true })
    else if (element === document.activeElement && now !== index)
      last.current = { element, index: now, state }
  })
}
