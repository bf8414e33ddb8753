'use client'
import { type ReactNode, useRef, useState } from 'react'
import { picturePixelsMax } from '../../../lib/pictures/pictures.ts'
import { usePicture } from '../../../lib/storage/use-picture.ts'
import css from './files.module.css'

interface SentPictureProps {
  src: string
  alt: string
  /** Shown until the picture is. */
  placeholder?: ReactNode
  onShown?: (size: { width: number; height: number }) => void
  /** It is too large to be drawn, or cannot be loaded. */
  onRefused: () => void
}

/** A picture that somebody sent. It is drawn only when its size is one that a browser can hold. */
export function SentPicture({ src, alt, placeholder, onShown, onRefused }: SentPictureProps) {
  const [isChecked, setIsChecked] = useState(false)
  const image = useRef<HTMLImageElement>(null)
  const url = usePicture(src, image)
  return (
    <>
      {!isChecked && placeholder}
      <img
        ref={image}
        src={url}
        alt={alt}
        className={isChecked ? undefined : css.unchecked}
        decoding="async"
        onLoad={({ currentTarget: { naturalWidth, naturalHeight } }) => {
          if (naturalWidth * naturalHeight > picturePixelsMax) return onRefused()
          setIsChecked(true)
          onShown?.({ width: naturalWidth, height: naturalHeight })
        }}
        onError={onRefused}
      />
    </>
  )
}
