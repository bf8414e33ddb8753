'use client'

import type { ChannelView } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { Checkbox, Content, Label } from '@patternfly/react-core'
import { useId, useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'

export const DefaultLabel = ({ channel }: { channel: ChannelView }) =>
  channel.isDefault && (
    <Label isCompact>{t({ message: 'Default', context: 'channel that new people join' })}</Label>
  )

/** Makes a channel a default channel, or an ordinary one again. */
export function ChannelDefault({ channel, onClose }: { channel: ChannelView; onClose: () => void }) {
  const id = useId()
  const toasts = useToasts()
  const [addEveryone, setAddEveryone] = useState(false)
  const isDefault = channel.isDefault !== true
  const name = channel.title
  return (
    <ConfirmDialog
      title={isDefault ? t`Make ${name} a default channel?` : t`Remove ${name} from the default channels?`}
      confirm={isDefault ? t`Make default` : t`Remove default`}
      run={async () => {
        await api.channels.setDefault.mutate({ id: channel.id, isDefault, addEveryone })
        toasts.success(isDefault ? t`New people join ${name}` : t`New people no longer join ${name}`)
      }}
      onClose={onClose}
    >
      <Content component="p">
        {isDefault
          ? t`New people who can chat join this channel automatically. They can leave it.`
          : t`New people no longer join this channel automatically. Its members stay.`}
      </Content>
      {isDefault && (
        <Checkbox
          id={id}
          label={t`Also add all current people`}
          isChecked={addEveryone}
          onChange={(_event, isOn) => setAddEveryone(isOn)}
        />
      )}
    </ConfirmDialog>
  )
}
