'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { HashtagIcon } from '@patternfly/react-icons/dist/esm/icons/hashtag-icon'
import { PlusIcon } from '@patternfly/react-icons/dist/esm/icons/plus-icon'
import { UserIcon } from '@patternfly/react-icons/dist/esm/icons/user-icon'
import { useQuery } from '@tanstack/react-query'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Menu, MenuItem } from '../../../components/chat/menu.tsx'
import { trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'
import css from './start.module.css'

const DirectDialog = lazy(async () => ({ default: (await import('./start-dialogs.tsx')).DirectDialog }))
const JoinDialog = lazy(async () => ({ default: (await import('./start-dialogs.tsx')).JoinDialog }))
const CreateDialog = lazy(async () => ({
  default: (await import('./create-dialog.tsx')).CreateDialog,
}))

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

function useMayCreate(): boolean {
  const byRole = useAllowed()('channels.create')
  const bySetting = useQuery(trpc.channels.mayCreate.queryOptions(undefined, { enabled: !byRole }))
  return byRole || bySetting.data === true
}

/** Shown while no conversation is open. */
export function StartButtons({ onOpen }: StartProps) {
  const mayCreate = useMayCreate()
  return (
    <>
      <button type="button" className={css.button} data-primary onClick={show(JoinDialog, onOpen)}>
        <Trans>Join an open channel</Trans>
      </button>
      <button type="button" className={css.button} onClick={show(DirectDialog, onOpen)}>
        <Trans>Send a direct message</Trans>
      </button>
      {mayCreate && (
        <button type="button" className={css.button} onClick={show(CreateDialog, onOpen)}>
          <Trans>Create channel</Trans>
        </button>
      )}
    </>
  )
}

/** A component of its own, so that its query waits until the menu opens. */
function CreateItem({ onOpen }: StartProps) {
  if (!useMayCreate()) return null
  return (
    <MenuItem icon={<PlusIcon />} onSelect={show(CreateDialog, onOpen)}>
      <Trans>Create a channel…</Trans>
    </MenuItem>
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
      <CreateItem onOpen={onOpen} />
    </Menu>
  )
}
