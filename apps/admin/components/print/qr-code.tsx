'use client'

import encodeQR from 'qr'
import type { ReactNode } from 'react'
import css from './qr-code.module.css'

interface QrCodeProps {
  /** What a camera reads. */
  text: string
  /** What it is for, for those who cannot see it. */
  label: string
}

/** A QR code with what stands beside it, or below it on a phone. */
export function QrPlace({ children, ...code }: QrCodeProps & { children: ReactNode }) {
  return (
    <div className={css.place}>
      <QrCode {...code} />
      <div>{children}</div>
    </div>
  )
}

/** A QR code, drawn here. It is black on white in both themes, because many cameras read no other. */
function QrCode({ text, label }: QrCodeProps) {
  const rows = encodeQR(text, 'raw')
  const path = rows.flatMap((row, y) => row.flatMap((isDark, x) => (isDark ? [`M${x} ${y}h1v1h-1z`] : [])))
  return (
    <svg className={css.code} viewBox={`0 0 ${rows.length} ${rows.length}`} role="img" aria-label={label}>
      <path d={path.join('')} />
    </svg>
  )
}
