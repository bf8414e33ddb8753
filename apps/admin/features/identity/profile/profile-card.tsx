'use client'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { PresenceDot, stateWords } from '../../../live/channels/channel-looks.tsx'
import { presenceOf } from '../../../live/live-state.ts'
import { type Author, AuthorDisc } from '../../../live/people/author.tsx'
import { useProfile } from '../../../live/people/profiles.ts'
import { useDirectory } from '../../../live/people/use-directory.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { useSession } from '../../../session/use-session.ts'
import css from './profile.module.css'
import { showProfileDialog } from './profile-item.tsx'

export function ProfileCard({ author, onClose }: { author: Author; onClose: () => void }) {
  const router = useRouter()
  const isSelf = useSession().personId === author.id
  const person = useDirectory().byId.get(author.id)
  const presence = useLive((state) => presenceOf(state, author.id))
  const status = useProfile(author.id)?.status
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
