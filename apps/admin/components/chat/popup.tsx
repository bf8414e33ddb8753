'use client'
import {
  type KeyboardEvent,
  type ReactNode,
  type Ref,
  useEffect,
  useLayoutEffect,
  useRef,
  useState,
} from 'react'
import { createPortal } from 'react-dom'
import { useIsPhone, useIsTouch } from '../hooks/use-media.ts'
import { placePopup } from './place-popup.ts'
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

const menuItems = (menu: HTMLElement) => [
  ...menu.querySelectorAll<HTMLElement>('[role^="menuitem"]:not(:disabled)'),
]

function Surface({ label, role, align = 'end', anchor, children, onClose, onLeave }: SurfaceProps) {
  const surface = useRef<HTMLDivElement>(null)
  const [isPhone, isTouch] = [useIsPhone(), useIsTouch()]
  const isSheet = isPhone || isTouch
  const isPopover = !isSheet && 'showPopover' in anchor
  useLayoutEffect(() => {
    const element = surface.current
    if (element === null) return
    const place = () => {
      const isRtl = getComputedStyle(anchor).direction === 'rtl'
      const { left, top } = placePopup({
        anchor: anchor.getBoundingClientRect(),
        size: element.getBoundingClientRect(),
        viewport: { width: window.innerWidth, height: window.visualViewport?.height ?? window.innerHeight },
        alignsRight: (align === 'end') !== isRtl,
      })
      Object.assign(element.style, { left: `${left}px`, top: `${top}px` })
    }
    // Lazy content arrives later, and changes the size.
    const update = () => {
      if (!isSheet) place()
      if (document.activeElement !== element && element.contains(document.activeElement)) return
      // In a sheet, a focused field would raise the keyboard.
      const first =
        role === 'menu'
          ? menuItems(element)[0]
          : isSheet
            ? null
            : element.querySelector<HTMLElement>('input, button')
      ;(first ?? element).focus({ preventScroll: true })
    }
    if (isPopover) element.showPopover()
    update()
    const observer = new ResizeObserver(update)
    observer.observe(element)
    observer.observe(document.documentElement)
    return () => observer.disconnect()
  }, [anchor, align, role, isSheet, isPopover])
  useEffect(() => {
    const leave = ({ target }: Event) => {
      const area = surface.current?.closest('[data-sheet]') ?? surface.current
      if (target instanceof Node && !area?.contains(target) && !anchor.contains(target)) onLeave()
    }
    document.addEventListener('pointerdown', leave)
    document.addEventListener('focusin', leave)
    return () => {
      document.removeEventListener('pointerdown', leave)
      document.removeEventListener('focusin', leave)
    }
  }, [anchor, onLeave])

  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    if (event.key === 'Escape') {
      event.stopPropagation()
      onClose()
    }
    const items = menuItems(event.currentTarget)
    if (items.length === 0) return
    const at = items.indexOf(document.activeElement as HTMLElement)
    const next = { ArrowDown: (at + 1) % items.length, ArrowUp: Math.max(at, 0) - 1, Home: 0, End: -1 }[
      event.key
    ]
    if (next === undefined) return
    event.preventDefault()
    event.stopPropagation()
    items.at(next)?.focus()
  }
  // A modal dialog listens on the body, and would close before the bubbling event reaches React.
  const onKeyDownCapture = (event: KeyboardEvent<HTMLElement>) => {
    if (event.key === 'Escape' && anchor.closest('[aria-modal="true"]')) onKeyDown(event)
  }
  const attributes = { role, 'aria-label': label, onKeyDown, onKeyDownCapture }
  const content = (
    <div
      ref={surface}
      popover={isPopover ? 'manual' : undefined}
      tabIndex={-1}
      className={isSheet ? css.inSheet : css.popup}
      {...attributes}
    >
      {children}
    </div>
  )
  if (isPopover) return content
  // Outside the top layer, an ancestor could clip or cover the popup.
  return createPortal(
    isSheet ? <Sheet onClose={onClose}>{content}</Sheet> : content,
    anchor.closest('dialog, [aria-modal="true"], main') ?? document.body,
  )
}
