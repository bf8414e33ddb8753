'use client'

import { type ReactNode, useEffect } from 'react'
import { UnreachableBanner } from '../failures/unreachable-banner.tsx'
import { LanguageButton } from '../language/language-button.tsx'
import { BareFrame } from './bare-frame.tsx'
import css from './entry-frame.module.css'

interface EntryFrameProps {
  title: string
  description?: ReactNode
  /** Above the title: the steps of a wizard. */
  progress?: ReactNode
  /** Below the form: which node this is. */
  footer?: ReactNode
  isWide?: boolean
  children: ReactNode
}

/** The page of somebody who is not signed in: brand, one form, and what identifies the node. */
export function EntryFrame({
  title,
  description,
  progress,
  footer,
  isWide = false,
  children,
}: EntryFrameProps) {
  // A new step of a wizard begins at its top, wherever the one before was left.
  // biome-ignore lint/correctness/useExhaustiveDependencies: the title tells the steps apart
  useEffect(() => {
    window.scrollTo(0, 0)
  }, [title])
  return (
    <>
      <UnreachableBanner />
      <BareFrame tools={<LanguageButton />} footer={footer} isWide={isWide}>
        {progress}
        <div>
          <h1 className={css.title}>{title}</h1>
          {description !== undefined && <p className="hf-subtle hf-lead">{description}</p>}
        </div>
        <div>{children}</div>
      </BareFrame>
    </>
  )
}
