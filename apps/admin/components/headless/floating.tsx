'use client'
import { Popover, type PopoverProps, usePopoverStore } from '@ariakit/react/popover'
import { useLayoutEffect } from 'react'
import { createPortal } from 'react-dom'
import css from './headless.module.css'

interface FloatingProps extends Omit<PopoverProps, 'store' | 'ref'> {
  /** A click on it is not a click outside. */
  anchor: HTMLElement
  /** The edge of the anchor that the content lines up with. */
  align?: 'start' | 'end'
}

/**
 * Shows its content below the anchor, or above it if there is no room, and calls `onClose` on Escape or when the user turns
 * elsewhere. It never moves the focus, because Ariakit would do so only after positioning, and a key pressed in between would be lost.
 */
export function Floating({ anchor, align = 'start', ...props }: FloatingProps) {
  const store = usePopoverStore({ open: true, placement: `bottom-${align}` })
  useLayoutEffect(() => {
    store.setAnchorElement(anchor)
    store.setDisclosureElement(anchor)
  }, [store, anchor])
  const hasTopLayer = 'showPopover' in document.body
  const floating = (
    <Popover
      store={store}
      ref={hasTopLayer ? showInTopLayer : undefined}
      wrapperProps={{ className: css.floating, popover: hasTopLayer ? 'manual' : undefined }}
      fixed
      overlap
      gutter={4}
      focusable={false}
      autoFocusOnShow={false}
      autoFocusOnHide={false}
      {...props}
    />
  )
  if (hasTopLayer) return floating
  // Outside the top layer, an ancestor could clip or cover the content.
  return createPortal(floating, anchor.closest('dialog, [aria-modal="true"], main') ?? document.body)
}

function showInTopLayer(content: HTMLElement | null): void {
  content?.parentElement?.togglePopover?.(true)
}
