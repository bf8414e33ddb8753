'use client'
import { useProfile } from '../../../live/people/people.ts'
import css from './profile.module.css'

/** A person's status emoji, with its text as a tooltip or, with `hasText`, beside it. */
export function StatusMark({ person, hasText = false }: { person: string | undefined; hasText?: boolean }) {
  const status = useProfile(person ?? '')?.status
  if (!status) return null
  if (hasText)
    return (
      <span className={css.status} title={status.text}>
        {status.emoji} <bdi>{status.text}</bdi>
      </span>
    )
  return (
    <span className={css.emoji} role="img" aria-label={status.text || status.emoji} title={status.text}>
      {status.emoji}
    </span>
  )
}
