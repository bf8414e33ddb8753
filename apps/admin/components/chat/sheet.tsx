'use client'
import { t } from '@lingui/core/macro'
import { type ReactNode, useEffect, useRef, useState } from 'react'
import { useOverlay } from '../dialogs/overlays.ts'
import css from './sheet.module.css'

const dismissPx = 60

interface SheetProps {
  children: ReactNode
  onClose: () => void
  /** The focus went elsewhere, for example to an alarm. */
  onLeave: () => void
}

/** A bottom sheet. The backdrop, the back gesture and a downward drag of its handle close it. */
export function Sheet({ children, onClose, onLeave }: SheetProps) {
  useOverlay(true, onClose)
  useEffect(() => {
    const leave = ({ target }: Event) =>
      target instanceof Element && !target.closest('[data-sheet]') && onLeave()
    document.addEventListener('focusin', leave)
    return () => document.removeEventListener('focusin', leave)
  }, [onLeave])
  const startY = useRef(0)
  const [draggedPx, setDraggedPx] = useState(0)
  return (
    <div className={css.layer} data-sheet>
      <button type="button" className={css.backdrop} aria-label={t`Close`} onClick={onClose} />
      <div className={css.sheet} style={{ translate: `0 ${draggedPx}px` }}>
        <div
          className={css.handle}
          onPointerDown={({ currentTarget, pointerId, clientY }) => {
            currentTarget.setPointerCapture(pointerId)
            startY.current = clientY
          }}
          onPointerMove={({ currentTarget, pointerId, clientY }) => {
            if (currentTarget.hasPointerCapture(pointerId))
              setDraggedPx(Math.max(0, clientY - startY.current))
          }}
          onLostPointerCapture={() => (draggedPx > dismissPx ? onClose() : setDraggedPx(0))}
        />
        {children}
      </div>
    </div>
  )
}
