'use client'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { PresenceDot, stateWords } from '../../../live/channels/channel-looks.tsx'
import { type Author, AuthorDisc } from '../../../live/people/author.tsx'
import { usePerson } from '../../../live/people/people.ts'
import { usePresence } from '../../../live/presence/use-presence.ts'
import { useSession } from '../../../session/use-session.ts'
import css from './profile.module.css'
import { showProfileDialog } from './profile-item.tsx'

export function ProfileCard({ author, onClose }: { author: Author; onClose: () => void }) {
  const router = useRouter()
  const isSelf = useSession().personId === author.id
  const person = usePerson(author.id)
  const presence = usePresence(author.id)
  const status = person?.profile?.status
  const act = () => {
    onClose()
    if (isSelf) showProfileDialog()
    else router.push(paths.direct(author.id))
  }
  return (
    <>
      <div className={css.row}>
        <AuthorDisc author={author} large />
        <div>
          <strong className={css.name} dir="auto">
            {author.displayName}
          </strong>
          {person && <bdi className={css.subtle}>@{author.name}</bdi>}
          <div className={css.presence}>
            <span aria-hidden="true">
              <PresenceDot state={presence} />
            </span>
            {presence && stateWords[presence]}
          </div>
        </div>
      </div>
      {status && (
        <div>
          {status.emoji} <bdi>{status.text}</bdi>
          {status.until !== null && (
            <div className={css.subtle}>{t`Until ${{ time: formatDateTime(status.until) }}`}</div>
          )}
        </div>
      )}
      {person?.status === 'active' && (
        <Button variant="secondary" onClick={act}>
          {isSelf
            ? t`Edit profile`
            : t({ message: 'Message', context: 'button that opens a direct conversation' })}
        </Button>
      )}
    </>
  )
}
