'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import { HashtagIcon } from '@patternfly/react-icons/dist/esm/icons/hashtag-icon'
import { PlusIcon } from '@patternfly/react-icons/dist/esm/icons/plus-icon'
import { UserIcon } from '@patternfly/react-icons/dist/esm/icons/user-icon'
import { lazy } from 'react'
import { showDialog } from './ui/dialogs.tsx'
import { IconButton } from './ui/icon-button.tsx'
import { Menu, MenuItem } from './ui/menu.tsx'

const DirectDialog = lazy(async () => ({ default: (await import('./start-dialogs.tsx')).DirectDialog }))
const JoinDialog = lazy(async () => ({ default: (await import('./start-dialogs.tsx')).JoinDialog }))

interface StartProps {
  onOpen: (channel: string) => void
}

const show = (Dialog: typeof JoinDialog, onOpen: StartProps['onOpen']) => () =>
  showDialog((close) => (
    <Dialog
      onClose={close}
      onOpen={(channel) => {
        close()
        onOpen(channel)
      }}
    />
  ))

/** For somebody who has no channel yet. */
export function StartButtons({ onOpen }: StartProps) {
  return (
    <>
      <Button onClick={show(JoinDialog, onOpen)}>
        <Trans>Join an open channel</Trans>
      </Button>
      <Button variant="secondary" onClick={show(DirectDialog, onOpen)}>
        <Trans>Send a direct message</Trans>
      </Button>
    </>
  )
}

export function StartMenu({ onOpen }: StartProps) {
  const label = t`New conversation`
  return (
    <Menu label={label} trigger={(button) => <IconButton label={label} icon={<PlusIcon />} {...button} />}>
      <MenuItem icon={<UserIcon />} onSelect={show(DirectDialog, onOpen)}>
        <Trans>Send a direct message…</Trans>
      </MenuItem>
      <MenuItem icon={<HashtagIcon />} onSelect={show(JoinDialog, onOpen)}>
        <Trans>Join an open channel…</Trans>
      </MenuItem>
    </Menu>
  )
}
