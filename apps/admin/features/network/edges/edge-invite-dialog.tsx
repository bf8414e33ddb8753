'use client'

import { edgeInvitationMinutes, edgeInvite } from '@holdfast/api/contract/edges'
import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Content, ModalBody, ModalFooter, Stack } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ChannelPicker } from '../../../components/channel-picker.tsx'
import { Checklist } from '../../../components/checklist.tsx'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { OnceDialog } from '../../../components/dialogs/dialog.tsx'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { ChoicesField, daysChoice } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../lib/api.ts'
import { refreshEdges } from './refresh.ts'
import { ScopeCost } from './scope-cost.tsx'

const suggestedDays = 30

/** Which channels it gets, when none are named: all. */
const nothing = { channels: null as string[] | null, groups: null as string[] | null, isRelay: false }

interface Made {
  name: string
  code: string
}

/** Makes a code with which one edge node may join, for all channels or some. */
export function EdgeInviteDialog({ onClose }: { onClose: () => void }) {
  const [made, setMade] = useState<Made | null>(null)
  const form = useSchemaForm({
    schema: edgeInvite.omit({ isNumbered: true }).required(),
    values: {
      name: '',
      channels: null as string[] | null,
      groups: null as string[] | null,
      days: null as number | null,
      isRelay: false,
      minutes: edgeInvitationMinutes.usual,
    },
    send: async (invitation) => {
      const { code } = await api.edges.invite.mutate(invitation)
      setMade({ name: invitation.name, code })
      await refreshEdges()
    },
    refusals: { 'name-taken': 'name' },
  })
  const { channels, groups, days, isRelay } = form.watch()
  const choose = (onChange: (value: string[] | null) => void, chosen: Partial<typeof nothing>) => {
    const { channels: named, groups: people, isRelay: relay } = { ...nothing, ...chosen }
    form.setValue('isRelay', relay)
    form.setValue('groups', people, { shouldDirty: true })
    onChange(named)
  }
  if (made !== null) return <Code made={made} onClose={onClose} />
  return (
    <FormDialog
      form={form}
      title={t`Invite an edge node`}
      confirm={t`Create code`}
      variant="medium"
      onClose={onClose}
    >
      <TextField
        field={form.field('name')}
        label={t`Name`}
        help={t`For example, the name of its site: “pier”.`}
        isRequired
        autoFocus
      />
      <ChoicesField
        field={form.field('channels')}
        label={t`Channels to replicate`}
        choices={({ value, onChange }) => [
          {
            key: 'all',
            label: t`All channels`,
            isChosen: value === null && groups === null && !isRelay,
            onChoose: () => choose(onChange, {}),
          },
          {
            key: 'groups',
            label: t`Channels of selected groups`,
            description: t`All current and future channels of the groups’ members.`,
            isChosen: groups !== null,
            onChoose: () => choose(onChange, { groups: [] }),
            body: (
              <GroupPicker
                picked={groups ?? []}
                onChange={(picked) => form.setValue('groups', picked, { shouldDirty: true })}
              />
            ),
          },
          {
            key: 'some',
            label: t`Selected channels`,
            description: t`Also replicates the direct conversations of everyone who uses the site.`,
            isChosen: value !== null,
            onChoose: () => choose(onChange, { channels: [] }),
            body: <ChannelPicker picked={value ?? []} onChange={onChange} />,
          },
          {
            key: 'none',
            label: t`None (relay only)`,
            description: t`Forwards connections from a network that cannot reach the core.`,
            isChosen: isRelay,
            onChoose: () => choose(onChange, { isRelay: true }),
          },
        ]}
      />
      {!isRelay && (
        <ChoicesField
          field={form.field('days')}
          label={t`History to replicate`}
          choices={({ control, value, onChange }) => [
            { key: 'all', label: t`Full history`, isChosen: value === null, onChoose: () => onChange(null) },
            daysChoice(
              { control, value, onChange },
              {
                label: t`Recent history only`,
                description: t`For a slow link.`,
                suggested: suggestedDays,
                name: t`Days of history`,
              },
            ),
          ]}
        />
      )}
      {!isRelay && channels?.length !== 0 && groups?.length !== 0 && !Number.isNaN(days) && (
        <ScopeCost scope={{ channels, groups, days }} />
      )}
    </FormDialog>
  )
}

function GroupPicker({
  picked,
  onChange,
}: {
  picked: readonly string[]
  onChange: (picked: string[]) => void
}) {
  const groups = useQuery(trpc.groups.list.queryOptions({ limit: limits.listRows }))
  if (groups.data === undefined || groups.isError)
    return <QueryState query={groups} loading={t`Loading the groups`} />
  return <Checklist of={t`groups`} items={groups.data.rows} picked={picked} onChange={onChange} />
}

/** The code, which is shown once. */
function Code({ made: { name, code }, onClose }: { made: Made; onClose: () => void }) {
  return (
    <OnceDialog title={t`Invite ${name}`} variant="medium">
      <ModalBody>
        <Stack hasGutter>
          <Alert variant="warning" isInline component="h2" title={t`The code is shown only once`}>
            <Trans>
              The code is valid for 24 hours. Anyone who has it can join one node that receives the selected
              messages.
            </Trans>
          </Alert>
          <CopyableText text={code} label={t`join code`} isWrapped />
          <Content component="p">
            <Trans>
              Open the new node in a browser, choose “Join a facility” and paste the code. Or run this command
              on the new node while it is stopped and not yet set up:
            </Trans>
          </Content>
          <CopyableText text={`holdfast edge join --data DIR --node ${name}`} label={t`command`} isWrapped />
        </Stack>
      </ModalBody>
      <ModalFooter>
        <Button onClick={onClose}>
          <Trans>I have copied the code</Trans>
        </Button>
      </ModalFooter>
    </OnceDialog>
  )
}
