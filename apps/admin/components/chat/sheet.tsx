'use client'
import { t } from '@lingui/core/macro'
import { type ReactNode, useRef, useState } from 'react'
import { useOverlay } from '../dialogs/overlays.ts'
import css from './sheet.module.css'

const dismissPx = 60

/** A bottom sheet. The backdrop, the back gesture and a downward drag of its handle close it. */
export function Sheet({ children, onClose }: { children: ReactNode; onClose: () => void }) {
  useOverlay(true, onClose)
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
