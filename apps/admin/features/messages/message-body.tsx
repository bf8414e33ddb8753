'use client'
import { plural, t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useState } from 'react'
import css from './messages.module.css'
import { foldedParts } from './text-parts.ts'

/** Texts longer than this are folded, so that one pasted log does not push the talk away. */
const foldCharacters = 1600
const foldLines = 18

function fold(text: string): string {
  const lines = text.split('\n')
  const short = lines.length > foldLines ? lines.slice(0, foldLines).join('\n') : text
  return short.length > foldCharacters ? short.slice(0, foldCharacters).toWellFormed() : short
}

/** The text as text: React escapes it, and the style gives every line its own direction. */
export function MessageBody({ text }: { text: string }) {
  const [open, setOpen] = useState(false)
  const folded = fold(text)
  const isLong = folded.length < text.length
  return (
    <>
      <div className={css.body} dir="auto">
        {foldedParts(text, open ? text.length : folded.length).map((part, index) =>
          part.href !== undefined ? (
            // biome-ignore lint/suspicious/noArrayIndexKey: parts of one text have no identity but their place
            <a key={index} href={part.href} dir="ltr" target="_blank" rel="noopener noreferrer nofollow">
              {part.text}
            </a>
          ) : (
            part.text
          ),
        )}
        {isLong && !open ? '…' : ''}
      </div>
      {isLong && (
        <Button variant="link" isInline size="sm" aria-expanded={open} onClick={() => setOpen(!open)}>
          {open
            ? t`Show less`
            : plural(text.length, { one: 'Show all (# character)', other: 'Show all (# characters)' })}
        </Button>
      )}
    </>
  )
}
