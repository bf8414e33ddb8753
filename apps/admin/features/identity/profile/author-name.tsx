'use client'
import { t } from '@lingui/core/macro'
import { lazy, type ReactNode } from 'react'
import { Popup } from '../../../components/chat/popup.tsx'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import { type Author, AuthorDisc } from '../../../live/people/author.tsx'
import css from './profile.module.css'
import { StatusMark } from './status-mark.tsx'

const ProfileCard = lazy(async () => ({ default: (await import('./profile-card.tsx')).ProfileCard }))

interface CardButtonProps {
  author: Author
  tabIndex?: number | undefined
  label?: string
  children: ReactNode
}

function CardButton({ author, tabIndex, label, children }: CardButtonProps) {
  return (
    <Popup
      label={t`Profile of ${{ name: author.displayName }}`}
      align="start"
      trigger={(props) => (
        <button type="button" className={css.opener} tabIndex={tabIndex} aria-label={label} {...props}>
          {children}
        </button>
      )}
    >
      {(close) => (
        <div className={css.card}>
          <OnDemand>
            <ProfileCard author={author} onClose={close} />
          </OnDemand>
        </div>
      )}
    </Popup>
  )
}

/** A person's name, which opens the profile card, and their status. */
export function AuthorName({ author, tabIndex }: Pick<CardButtonProps, 'author' | 'tabIndex'>) {
  return (
    <>
      <CardButton author={author} tabIndex={tabIndex}>
        <strong dir="auto" title={author.name}>
          {author.displayName}
        </strong>
      </CardButton>
      <StatusMark person={author.id} />
    </>
  )
}

/** A person's picture, which opens the profile card. The keyboard uses the name instead. */
export function AuthorPicture({ author }: { author: Author }) {
  return (
    <CardButton author={author} tabIndex={-1} label={t`Profile of ${{ name: author.displayName }}`}>
      <AuthorDisc author={author} />
    </CardButton>
  )
}
