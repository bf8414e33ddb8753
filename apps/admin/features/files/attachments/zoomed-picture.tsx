'use client'
import { t } from '@lingui/core/macro'
import { Spinner } from '@patternfly/react-core'
import { useLayoutEffect, useRef } from 'react'
import css from './files.module.css'
import { SentPicture } from './sent-picture.tsx'

interface ZoomedPictureProps {
  src: string
  alt: string
  /** 1: all of it is in sight. */
  scale: number
  onZoom: () => void
  onRefused: () => void
}

/** A picture that can be larger than its place. What is in the middle stays there when it grows. */
export function ZoomedPicture({ src, alt, scale, onZoom, onRefused }: ZoomedPictureProps) {
  const stage = useRef<HTMLDivElement>(null)
  const middle = useRef({ x: 0.5, y: 0.5 })
  const size = `${scale * 100}%`
  // biome-ignore lint/correctness/useExhaustiveDependencies: the scale changes what is measured
  useLayoutEffect(() => {
    const box = stage.current
    if (box === null) return
    const { x, y } = middle.current
    box.scrollTo(x * box.scrollWidth - box.clientWidth / 2, y * box.scrollHeight - box.clientHeight / 2)
  }, [scale])
  return (
    <section
      ref={stage}
      aria-label={t`Image`}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls can be scrolled by keys
      tabIndex={0}
      className={css.stage}
      onDoubleClick={onZoom}
      onScroll={({ currentTarget: box }) => {
        middle.current = {
          x: (box.scrollLeft + box.clientWidth / 2) / box.scrollWidth,
          y: (box.scrollTop + box.clientHeight / 2) / box.scrollHeight,
        }
      }}
    >
      <SentPicture
        src={src}
        alt={alt}
        style={{
          inlineSize: size,
          blockSize: size,
          // The page's own styles hold pictures within their place.
          maxWidth: 'none',
          objectFit: scale === 1 ? 'scale-down' : 'contain',
        }}
        placeholder={<Spinner className={css.loading} aria-label={t`Loading the image`} />}
        onRefused={onRefused}
      />
    </section>
  )
}
