'use client'
import {
  createContext,
  type KeyboardEvent,
  type ReactNode,
  type Ref,
  useEffect,
  useId,
  useLayoutEffect,
  useRef,
  useState,
} from 'react'
import { createPortal } from 'react-dom'
import { type Headless, preloadHeadless, useHeadless } from '../headless/load.ts'
import { useIsPhone, useIsTouch } from '../hooks/use-media.ts'
import { Sheet } from './sheet.tsx'
import css from './ui.module.css'

/** The properties that the button of a popup must take. */
export interface TriggerProps {
  ref: Ref<HTMLButtonElement>
  'aria-haspopup': 'menu' | 'dialog'
  'aria-expanded': boolean
  onClick: () => void
}

interface PopupProps {
  label: string
  role?: 'menu' | 'dialog'
  /** The edge of the button that the popup lines up with. */
  align?: 'start' | 'end'
  trigger: (props: TriggerProps) => ReactNode
  /** Rendered only while the popup is open. `close` returns the focus to the button. */
  children: (close: () => void) => ReactNode
}

/** A button with a menu or a small dialog: beside the button, or in a bottom sheet on phones and touch screens. */
export function Popup({ trigger, children, role = 'dialog', ...props }: PopupProps) {
  const [anchor, setAnchor] = useState<HTMLElement | null>(null)
  const button = useRef<HTMLButtonElement>(null)
  useEffect(preloadHeadless, [])
  const close = () => {
    button.current?.focus({ preventScroll: true })
    setAnchor(null)
  }
  return (
    <>
      {trigger({
        ref: button,
        'aria-haspopup': role,
        'aria-expanded': anchor !== null,
        onClick: () => setAnchor(anchor === null ? button.current : null),
      })}
      {anchor !== null && (
        <Surface {...props} role={role} anchor={anchor} onClose={close} onLeave={() => setAnchor(null)}>
          {children(close)}
        </Surface>
      )}
    </>
  )
}

interface SurfaceProps extends Pick<PopupProps, 'label' | 'align'> {
  role: 'menu' | 'dialog'
  anchor: HTMLElement
  children: ReactNode
  onClose: () => void
  /** The pointer or the focus went elsewhere. */
  onLeave: () => void
}

/** How long a popup waits for the headless library before it opens without it. */
const libraryWaitMs = 1000

/** The library, unless the popup has opened without it. */
export const PopupLibrary = createContext<Headless | null>(null)

/** Without the library, a popup is a sheet of ordinary buttons, so that an alarm can be raised even if no more code loads. */
function Surface(props: SurfaceProps) {
  const [isPhone, isTouch] = [useIsPhone(), useIsTouch()]
  const isSheet = isPhone || isTouch
  const loaded = useHeadless()
  // It stays plain until it closes, because a change would replace the button under the user's finger.
  const [isPlain, setIsPlain] = useState(isSheet && !loaded)
  useEffect(() => {
    if (loaded) return
    const timer = setTimeout(setIsPlain, loaded === null ? 0 : libraryWaitMs, true)
    return () => clearTimeout(timer)
  }, [loaded])
  const headless = isPlain ? null : (loaded ?? undefined)
  if (headless === undefined) return null
  return (
    <PopupLibrary value={headless}>
      <Frame {...props} Floating={isSheet ? undefined : headless?.Floating} />
    </PopupLibrary>
  )
}

function Frame({ Floating, ...props }: SurfaceProps & { Floating: Headless['Floating'] | undefined }) {
  const { role, anchor, align = 'end', onClose, onLeave } = props
  const id = useId()
  const isSheet = Floating === undefined
  useLayoutEffect(() => {
    const element = document.getElementById(id)
    if (element === null) return
    // In a sheet, a focused field would raise the keyboard.
    const first = role === 'menu' ? '[role^="menuitem"]' : isSheet ? null : 'input, button'
    const focusFirst = () => {
      if (document.activeElement !== element && element.contains(document.activeElement)) return
      ;((first && element.querySelector<HTMLElement>(first)) || element).focus({ preventScroll: true })
    }
    focusFirst()
    // Lazy content arrives later, and changes the size.
    const observer = new ResizeObserver(focusFirst)
    observer.observe(element)
    return () => observer.disconnect()
  }, [id, role, isSheet])

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Escape') return
    event.stopPropagation()
    onClose()
  }
  const attributes = {
    id,
    // A menu has its role and name inside.
    ...(role === 'dialog'
      ? { role, 'aria-label': props.label }
      : { role: 'group', 'data-focus-layer': true }),
    tabIndex: -1,
    onKeyDown,
    // A modal dialog listens on the body, and would close before the bubbling event reaches React.
    onKeyDownCapture: anchor.closest('[aria-modal="true"]') ? onKeyDown : undefined,
    children: props.children,
  }
  if (Floating)
    return <Floating {...{ anchor, align }} className={css.popup} onClose={onLeave} {...attributes} />
  return createPortal(
    <Sheet onClose={onClose} onLeave={onLeave}>
      <div className={css.inSheet} {...attributes} />
    </Sheet>,
    anchor.closest('dialog, [aria-modal="true"], main') ?? document.body,
  )
}
