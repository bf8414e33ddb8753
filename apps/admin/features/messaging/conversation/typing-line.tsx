'use client'
import { t } from '@lingui/core/macro'
import css from '../../../components/chat/messages.module.css'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { useLive } from '../../../live/use-messaging.tsx'

function typingText([first = '', second, ...others]: string[]): string {
  if (second === undefined) return t`${first} is typing…`
  if (others.length === 0) return t`${first} and ${second} are typing…`
  return t`${first}, ${second} and ${{ count: others.length }} more are typing…`
}

/** Who is writing right now. The place is kept, so that nothing jumps when somebody begins. */
export function TypingLine({ channel }: { channel: string }) {
  const authorOf = useAuthorOf()
  const people = useLive((state) => state.typing.get(channel))
  const names = [...(people?.keys() ?? [])].map((id) => authorOf(id).displayName)
  return (
    <div className={css.typing} dir="auto">
      {names.length > 0 && typingText(names)}
    </div>
  )
}
