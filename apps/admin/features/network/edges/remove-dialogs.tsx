'use client'

import { readTime, wallTimeText } from '@holdfast/api/contract/date-text'
import { type EdgeView, edgeRemove, type FormerEdgeView } from '@holdfast/api/contract/edges'
import { localTimeZone } from '@holdfast/api/contract/time-zone'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import * as z from 'zod'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { type FormField, useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { refreshEdges } from './refresh.ts'

/** The value of a datetime-local input, in the reader's own zone. */
const localTime = (at: number): string => wallTimeText(at, localTimeZone()).replace(' ', 'T')

/** A moment that can be left as it was proposed, to the millisecond. */
const moment = (proposed: number) =>
  z
    .string()
    .refine((text) => !readTime(text, localTimeZone())?.isSkipped, t`Enter a date and time that exist.`)
    .transform((text) =>
      text === localTime(proposed) ? proposed : (readTime(text, localTimeZone())?.at ?? Number.NaN),
    )
    .pipe(z.number({ error: t`Enter a date and time.` }))
    .pipe(edgeRemove.shape.since.unwrap().unwrap())

function SinceField({ field }: { field: FormField<string> }) {
  return (
    <TextField
      type="datetime-local"
      field={field}
      label={t`Lost since`}
      help={t`Messages sent through the node after this time are flagged, because their sender cannot be verified. The default is its last contact before it was disconnected.`}
    />
  )
}

const markedText = (marked: number) =>
  plural(marked, { one: '# message was flagged.', other: '# messages were flagged.' })

export function RemoveDialog({ edge, onClose }: { edge: EdgeView; onClose: () => void }) {
  const { id, name, state, isRelay, trustedAt } = edge
  const toasts = useToasts()
  const proposed = trustedAt ?? edge.createdAt
  const form = useSchemaForm({
    // The moment counts only while its field is shown.
    schema: z
      .object({ isLost: z.boolean(), since: z.string() })
      .transform(({ isLost, since }) => ({ isLost, ...(isLost && !isRelay && { since }) }))
      .pipe(z.object({ isLost: edgeRemove.shape.isLost.unwrap(), since: moment(proposed).exactOptional() })),
    values: { isLost: false, since: localTime(proposed) },
    send: async (loss) => {
      const { marked } = await api.edges.remove.mutate({ id, ...loss })
      const revoked = t`Its key is revoked.`
      const more = loss.since === undefined ? '' : ` ${markedText(marked)}`
      toasts.success(t`${name} was removed`, `${revoked}${more}`)
      await refreshEdges()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      isDanger
      isQuestion
      title={t`Remove “${name}”?`}
      confirm={t`Remove`}
      onClose={onClose}
    >
      <Content component="p">
        {state === 'invited'
          ? t`Its code will no longer be valid.`
          : t`Replication to it stops. Messages still queued on the edge node stay there.`}
      </Content>
      {state !== 'invited' && (
        <CheckboxField
          field={form.field('isLost')}
          label={t`The node may be lost or stolen: end the sessions that were used through it`}
        />
      )}
      {form.watch('isLost') && !isRelay && <SinceField field={form.field('since')} />}
    </FormDialog>
  )
}

/** Says of an edge node that was removed that it was lost, from another moment on, or not at all. */
export function LostDialog({ edge, onClose }: { edge: FormerEdgeView; onClose: () => void }) {
  const { id, name, lostAt, trustedAt } = edge
  const toasts = useToasts()
  const proposed = lostAt ?? trustedAt
  const form = useSchemaForm({
    schema: z.object({ since: moment(proposed) }),
    values: { since: localTime(proposed) },
    send: async ({ since }) => {
      const { marked } = await api.edges.remove.mutate({ id, isLost: true, since })
      toasts.success(
        t`${name} is marked as lost since ${{ time: formatDateTime(since) }}`,
        markedText(marked),
      )
      await refreshEdges()
      onClose()
    },
  })
  return (
    <FormDialog
      form={form}
      isQuestion
      title={t`Mark “${name}” as lost?`}
      confirm={t`Mark as lost`}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>All sessions that were used through this edge node will end.</Trans>
      </Content>
      <SinceField field={form.field('since')} />
    </FormDialog>
  )
}

export function FoundDialog({ edge: { id, name }, onClose }: { edge: FormerEdgeView; onClose: () => void }) {
  return (
    <ConfirmDialog
      title={t`Mark “${name}” as not lost?`}
      confirm={t`Mark as not lost`}
      run={async () => {
        await api.edges.remove.mutate({ id, isLost: true, since: null })
        await refreshEdges()
      }}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          Messages sent through this edge node are no longer flagged, and each affected channel gets a notice.
        </Trans>
      </Content>
    </ConfirmDialog>
  )
}
