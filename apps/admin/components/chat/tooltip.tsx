'use client'
import { type ReactNode, useLayoutEffect, useRef } from 'react'
import { createPortal } from 'react-dom'
import { placePopup } from './place-popup.ts'
import css from './ui.module.css'

/** Rendered by its owner while the anchor is hovered or has the keyboard's focus. */
export function Tooltip({ id, anchor, children }: { id: string; anchor: HTMLElement; children: ReactNode }) {
  const tip = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (tip.current === null) return
    const { left, top } = placePopup({
      anchor: anchor.getBoundingClientRect(),
      size: tip.current.getBoundingClientRect(),
      viewport: { width: window.innerWidth, height: window.innerHeight },
      alignsRight: document.dir === 'rtl',
    })
    Object.assign(tip.current.style, { left: `${left}px`, top: `${top}px` })
  })
  return createPortal(
    <div ref={tip} id={id} role="tooltip" className={css.tooltip}>
      {children}
    </div>,
    anchor.closest('main') ?? document.body,
  )
}
