'use client'

import {
  type BackupTargetInput,
  type BackupTargetStatus,
  backupTargetSchema,
  defaultTargetPorts,
} from '@holdfast/api/contract/backup-target'
import { joinTexts } from '@holdfast/api/contract/node-text'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Alert, ClipboardCopy, FormGroup } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import * as z from 'zod'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { RadioField, SelectField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { RenderedText } from '../../../live/use-node-text.ts'

type Values = Record<
  'host' | 'port' | 'share' | 'folder' | 'user' | 'password' | 'hostKey' | 'node',
  string
> & {
  kind: BackupTargetInput['kind']
  auth: 'password' | 'key'
}

/** The form holds the fields of every kind; the contract keeps those of the chosen one. */
const schema = z
  .custom<Values>()
  .transform((values): unknown => ({
    ...values,
    port: values.port.trim() === '' ? undefined : Number(values.port),
    password: values.password || undefined,
    hostKey: values.hostKey.trim() || undefined,
  }))
  .pipe(backupTargetSchema as z.ZodType<BackupTargetInput>)

function valuesOf({ target, nodes }: BackupTargetStatus): Values {
  const empty = { host: '', share: '', folder: '', user: '', password: '', node: nodes[0] ?? '' }
  const isCustomPort =
    target !== null && target.kind !== 'node' && target.port !== defaultTargetPorts[target.kind]
  return {
    kind: 'smb',
    auth: 'password',
    ...empty,
    ...target,
    port: isCustomPort ? String(target.port) : '',
    hostKey: '',
  }
}

const showWhole = (element: HTMLElement | null) => element?.scrollIntoView({ block: 'nearest' })

interface TargetDialogProps {
  status: BackupTargetStatus
  onSaved: () => Promise<void>
  onClose: () => void
}

export function TargetDialog({ status, onSaved, onClose }: TargetDialogProps) {
  const toasts = useToasts()
  const test = useMutation({
    mutationFn: (target: BackupTargetInput) => api.backupTarget.test.mutate({ target }),
    // Its input contains the password.
    gcTime: 0,
    onSuccess: ({ problem, hostKey }) => {
      if (problem === null && hostKey !== null) form.setValue('hostKey', hostKey)
    },
  })
  const form = useSchemaForm<Values, BackupTargetInput>({
    schema,
    values: valuesOf(status),
    send: async (target) => {
      test.reset()
      await api.backupTarget.set.mutate({ version: status.version, target })
      await onSaved()
      toasts.success(t`Backup target saved`)
      onClose()
    },
  })
  const { kind, auth } = form.watch()
  const saved = status.target
  const nodes = [...new Set([...status.nodes, ...(saved?.kind === 'node' ? [saved.node] : [])])]
  const hasPassword =
    saved?.kind === kind && (saved.kind === 'smb' || (saved.kind === 'sftp' && saved.auth === 'password'))
  return (
    <FormDialog
      form={form}
      title={t`Backup target`}
      confirm={t`Save`}
      variant="medium"
      isReady={!test.isPending}
      onClose={onClose}
      actions={
        <BusyButton
          variant="secondary"
          isBusy={test.isPending}
          onClick={() => void form.handleSubmit((target) => test.mutate(target))()}
        >
          {t`Test connection`}
        </BusyButton>
      }
    >
      <RadioField
        field={form.field('kind')}
        label={t`Type`}
        options={[
          { value: 'smb', label: t`SMB share (Windows or NAS)` },
          { value: 'sftp', label: t`SFTP server` },
          ...(nodes.length === 0 ? [] : [{ value: 'node' as const, label: t`Another node` }]),
        ]}
      />
      {kind === 'node' ? (
        <SelectField
          field={form.field('node')}
          label={t`Node`}
          options={nodes.map((name) => ({ value: name, label: name }))}
        />
      ) : (
        <>
          <TextField
            field={form.field('host')}
            label={t`Server`}
            help={t`Host name or IP address.`}
            isRequired
          />
          <TextField
            field={form.field('port')}
            label={t`Port`}
            placeholder={String(defaultTargetPorts[kind])}
            isDigits
          />
          {kind === 'smb' && <TextField field={form.field('share')} label={t`Share`} isRequired />}
          <TextField
            field={form.field('folder')}
            label={t`Folder`}
            help={
              kind === 'smb'
                ? t`An existing folder. Empty: the root of the share.`
                : t`An existing folder. Empty: the user’s home folder.`
            }
          />
          <TextField field={form.field('user')} label={t`User name`} isRequired />
          {kind === 'sftp' && (
            <RadioField
              field={form.field('auth')}
              label={t`Authentication`}
              options={[
                { value: 'password', label: t`Password` },
                { value: 'key', label: t`SSH key` },
              ]}
            />
          )}
          {kind === 'sftp' && auth === 'key' ? (
            <PublicKey />
          ) : (
            <PasswordField
              field={form.field('password')}
              label={t`Password`}
              autoComplete="new-password"
              {...(hasPassword ? { help: t`Leave it empty to keep the saved password.` } : {})}
            />
          )}
          {kind === 'sftp' && (
            <TextField
              field={form.field('hostKey')}
              label={t`Host key`}
              placeholder="SHA256:…"
              help={t`The test fills in the server’s fingerprint, and saving pins it. Compare it with the server.`}
            />
          )}
        </>
      )}
      <FailureAlert error={test.error} />
      {test.data !== undefined && (
        <div ref={showWhole} role="status" style={{ overflowWrap: 'anywhere' }}>
          {test.data.problem === null ? (
            <Alert
              variant={test.data.warnings ? 'warning' : 'success'}
              isInline
              isPlain
              title={t`The connection test passed`}
            >
              {test.data.warnings && <RenderedText text={joinTexts(textOf(test.data, 'warnings') ?? [])} />}
            </Alert>
          ) : (
            <Alert variant="danger" isInline title={t`The connection test failed`}>
              <RenderedText text={textOf(test.data, 'problem')} />
            </Alert>
          )}
        </div>
      )}
    </FormDialog>
  )
}

function PublicKey() {
  const key = useQuery({ queryKey: ['backupSshKey'], queryFn: () => api.backupTarget.sshKey.mutate() })
  return (
    <FormGroup label={t`Add this public key to the user’s authorized keys`} role="group">
      <FailureAlert error={key.error} onRetry={() => void key.refetch()} />
      {key.data !== undefined && (
        <ClipboardCopy isReadOnly hoverTip={t`Copy`} clickTip={t`Copied`} textAriaLabel={t`Public key`}>
          {key.data.publicKey}
        </ClipboardCopy>
      )}
    </FormGroup>
  )
}
