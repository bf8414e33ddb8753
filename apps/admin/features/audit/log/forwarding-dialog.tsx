'use client'

import {
  type AuditForwardingStatus,
  forwardingStarts,
  logServer,
  syslogTlsPort,
} from '@holdfast/api/contract/audit-forwarding'
import { t } from '@lingui/core/macro'
import { useState } from 'react'
import * as z from 'zod'
import { RadioField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { NumberField } from '../../../components/forms/number-field.tsx'
import { nullIfEmpty, TextAreaField, TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'

const schema = z.object({
  host: logServer.shape.host,
  port: logServer.shape.port.unwrap(),
  ca: nullIfEmpty.pipe(logServer.shape.ca.unwrap()),
  start: z.enum(['continue', ...forwardingStarts]),
})

interface ForwardingDialogProps {
  status: AuditForwardingStatus
  onSaved: (status: AuditForwardingStatus) => void
  onClose: () => void
}

export function ForwardingDialog({ status, onSaved, onClose }: ForwardingDialogProps) {
  // The status is polled; a change by someone else must cause a conflict.
  const [{ server: saved, version }] = useState(status)
  const values: z.input<typeof schema> = {
    host: saved?.host ?? '',
    port: saved?.port ?? syslogTlsPort,
    ca: saved?.ca ?? '',
    start: saved === null ? 'now' : 'continue',
  }
  const form = useSchemaForm({
    schema,
    values,
    send: async ({ start, ...server }) => {
      onSaved(
        await api.auditForwarding.set.mutate({ version, server, ...(start !== 'continue' && { start }) }),
      )
      onClose()
    },
  })
  return (
    <FormDialog form={form} title={t`Audit forwarding`} confirm={t`Save and test`} onClose={onClose}>
      <TextField
        field={form.field('host')}
        label={t`Log server`}
        help={t`A host name or IP address that is in the server’s certificate.`}
        isRequired
        autoFocus
      />
      <NumberField field={form.field('port')} label={t`Port`} unit="TCP" />
      <TextAreaField
        field={form.field('ca')}
        label={t`CA certificate`}
        help={t`In PEM format, if the server’s certificate is from a private CA.`}
        rows={3}
      />
      <RadioField
        field={form.field('start')}
        label={t`Events to send`}
        options={[
          ...(saved === null
            ? []
            : [{ value: 'continue' as const, label: t`Continue from the current position` }]),
          { value: 'now', label: t`New events only` },
          { value: 'beginning', label: t`All events, from the beginning` },
        ]}
      />
    </FormDialog>
  )
}
