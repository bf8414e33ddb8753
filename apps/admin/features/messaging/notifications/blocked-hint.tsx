'use client'
import { t } from '@lingui/core/macro'
import { BellSlashIcon } from '@patternfly/react-icons/dist/esm/icons/bell-slash-icon'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { memo } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Notice, NoticeButton } from '../../../components/notice/notice.tsx'
import {
  requestPermission,
  turn,
  useIsOn,
  usePermission,
} from '../../../live/notifications/browser-settings.ts'
import css from './hint.module.css'
import { openNotificationsDialog } from './notifications-item.tsx'

/** Says that the browser blocks notifications, until the user dismisses it in this browser. */
export const BlockedHint = memo(function BlockedHint({ isNotice = false }: { isNotice?: boolean }) {
  return useIsOn('hint') ? <Hint isNotice={isNotice} /> : null
})

function Hint({ isNotice }: { isNotice: boolean }) {
  const permission = usePermission()
  const wantsNotifications = useIsOn('notifications')
  const hint =
    wantsNotifications && permission === 'default'
      ? { text: t`Notifications are off.`, action: t`Turn on`, onClick: () => void requestPermission() }
      : wantsNotifications && permission === 'denied'
        ? { text: t`Notifications are blocked.`, action: t`How to allow`, onClick: openNotificationsDialog }
        : null
  if (hint === null) return null
  const dismiss = () => turn('hint', false)
  if (isNotice)
    return (
      <Notice
        kind="muted"
        title={hint.text}
        actions={
          <>
            <NoticeButton onClick={hint.onClick}>{hint.action}</NoticeButton>
            <NoticeButton onClick={dismiss}>{t`Dismiss hint`}</NoticeButton>
          </>
        }
      />
    )
  return (
    <div className={css.hint}>
      <button type="button" className={css.action} onClick={hint.onClick}>
        <BellSlashIcon />
        <span>
          {hint.text} <u>{hint.action}</u>
        </span>
      </button>
      <IconButton label={t`Dismiss hint`} icon={<TimesIcon />} onClick={dismiss} />
    </div>
  )
}
