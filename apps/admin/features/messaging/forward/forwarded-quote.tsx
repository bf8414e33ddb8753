'use client'
import type { Forward } from '@holdfast/api/contract/forwarding'
import { Trans } from '@lingui/react/macro'
import type { ReactNode } from 'react'
import { formatDate, formatTime } from '../../../lib/format.ts'
import css from './forwarded-quote.module.css'

interface ForwardedQuoteProps {
  quote: Pick<Forward, 'author' | 'at'>
  children: ReactNode
}

export function ForwardedQuote({ quote: { author, at }, children }: ForwardedQuoteProps) {
  const [date, time] = [formatDate(at), formatTime(at)]
  return (
    <blockquote className={css.quote}>
      <div className={css.source}>
        <Trans>
          Forwarded from <bdi>{author}</bdi> · {date}, {time}
        </Trans>
      </div>
      {children}
    </blockquote>
  )
}
