'use client'
import { type CSSProperties, type ReactNode, useState } from 'react'
import { useNodeUrl } from '../../../lib/failover/use-node-url.ts'
import { picturePixelsMax } from '../../../lib/pictures/pictures.ts'
import css from './files.module.css'

interface SentPictureProps {
  src: string
  alt: string
  /** Loaded when it comes near the screen. */
  isLazy?: boolean
  style?: CSSProperties
  /** Shown until the picture is. */
  placeholder?: ReactNode
  /** It is too large to be drawn, or cannot be loaded. */
  onRefused: () => void
}

/** A picture that somebody sent. It is drawn only when its size is one that a browser can hold. */
export function SentPicture({ src, alt, isLazy = false, style, placeholder, onRefused }: SentPictureProps) {
  const [isChecked, setIsChecked] = useState(false)
  const url = useNodeUrl(src, isChecked)
  return (
    <>
      {!isChecked && placeholder}
      <img
        src={url}
        alt={alt}
        style={style}
        className={isChecked ? undefined : css.unchecked}
        loading={isLazy ? 'lazy' : 'eager'}
        decoding="async"
        onLoad={({ currentTarget: { naturalWidth, naturalHeight } }) => {
          if (naturalWidth * naturalHeight > picturePixelsMax) onRefused()
          else setIsChecked(true)
        }}
        onError={onRefused}
      />
    </>
  )
}
